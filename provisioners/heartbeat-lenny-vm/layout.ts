import { Topology } from '../../lab/machines/topology.ts';
import type { Edition } from '../../lab/plans/plan.ts';
import { common, fourMachines, nic, node } from '../parts/cluster/machines.ts';
import type { Guest } from '../parts/vm/vm-guest.ts';
import type { WebService } from '../parts/web/web-clients.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import type { Settings } from '../../lab/stack.ts';

const current = fourMachines('the clients of the virtual machine', {
  cidr: '192.168.1.0/24',
  addresses: ['192.168.1.11/24', '192.168.1.12/24'],
});

/**
 * The article's machines. Its network cards eth0 and eth1 are eth1 and eth2 here, because providers use eth0 themselves. It mentions
 * no client, no address of a virtual machine and no size of /dev/sdb; the address and the size here are examples.
 */
const period = Topology.parse({
  domain: 'example.org',
  networks: [
    { name: 'lan', purpose: 'the office, behind a DSL router', cidr: '192.168.0.0/24' },
    { name: 'crossover', purpose: 'a cable between the servers', cidr: '192.168.1.0/24' },
  ],
  nodes: [
    {
      ...node('hauptserver', 'server', [
        nic('eth1', 'lan', '192.168.0.11/24'),
        nic('eth2', 'crossover', '192.168.1.11/24'),
      ]),
      disks: [{ name: 'data', sizeMib: 20_480 }],
    },
    {
      ...node('ausfallserver', 'server', [
        nic('eth1', 'lan', '192.168.0.12/24'),
        nic('eth2', 'crossover', '192.168.1.12/24'),
      ]),
      disks: [{ name: 'data', sizeMib: 20_480 }],
    },
  ],
  serviceAddresses: [{ address: '192.168.0.20/24', network: 'lan' }],
});

export function topology(edition: Edition, settings?: Settings): Topology {
  return edition === 'period' ? period : withSerialLine(current, settings);
}

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  resource: 'r0',
  drbdPort: 7789,
  dataImage: '/var/lib/lab/drbd-r0.img',
  mountPoint: '/data',
  port: 80,
  crossoverNic: 'eth2',
  /** Interface of the node that leads to the virtual machine. */
  tap: 'vm0',
  vm: 'vm1',
  /** Where the plan keeps what the virtual machine's disk is made of. */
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
