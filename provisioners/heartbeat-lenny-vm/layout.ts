import type { Topology } from '../../lab/machines/topology.ts';
import { common, fourMachines } from '../parts/cluster/machines.ts';
import type { Guest } from '../parts/vm/vm-guest.ts';
import type { WebService } from '../parts/web/web-clients.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import type { Settings } from '../../lab/stack.ts';

const current = fourMachines('the clients of the virtual machine', {
  cidr: '192.168.1.0/24',
  addresses: ['192.168.1.11/24', '192.168.1.12/24'],
});

export const topology = (settings?: Settings): Topology => withSerialLine(current, settings);

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  resource: 'r0',
  drbdPort: 7789,
  dataImage: '/var/lib/lab/drbd-r0.img',
  mountPoint: '/data',
  snapshotMountOptions: '-t ext4',
  port: 80,
  crossoverNic: 'eth2',
  /** The tap interface that connects the server to the virtual machine. */
  tap: 'vm0',
  vm: 'vm1',
  /** The folder for the files that are copied to the disk of the virtual machine. */
  guestFiles: '/usr/local/lib/vm',
  haLog: '/var/log/ha.log',
} as const;

export const guest: Guest = {
  image: `${layout.mountPoint}/VMs/${layout.vm}.img`,
  sizeMib: 24,
  address: `${layout.service}/24`,
  port: layout.port,
  uploads: '/records',
};

export const web: WebService = {
  addresses: [layout.service],
  port: layout.port,
  uploads: guest.uploads,
};
