import type { Topology } from '../../lab/machines/topology.ts';
import type { Settings } from '../../lab/stack.ts';
import { common, fourMachines } from '../parts/cluster/machines.ts';
import { defaultBaud, serialPort, withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';

export function topology(settings?: Settings): Topology {
  return withSerialLine(fourMachines('heartbeat, replication and NFS'), settings);
}

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  resource: 'r0',
  dataImage: '/var/lib/lab/drbd-r0.img',
  metaImage: '/var/lib/lab/drbd-meta.img',
  drbdPort: 7788,
  mountPoint: '/data',
  copyMount: '-t ext4',
  exported: '/data/export',
  /** Where the clients mount the export. */
  clientMountPoint: '/data',
  /** Folder of the writers, below the export. */
  recordsFolder: 'lab',
  serialPort,
  baud: defaultBaud,
  haLog: '/var/log/ha-log',
} as const;
