import { Topology } from '../../lab/machines/topology.ts';
import type { Edition } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import {
  defaultBaud,
  hasSerialLine,
  serialPort,
  withSerialLine,
} from '../parts/heartbeat/heartbeat-media.ts';
import { common, fourMachines, nic, node } from '../parts/cluster/machines.ts';
import type { Replicated } from '../parts/cluster/read-back.ts';

const current = fourMachines('heartbeat, replication and NFS');

/** The article's machines. Their only network card is eth0 in the article; here it is eth1, because providers use eth0 themselves. */
const period = Topology.parse({
  domain: 'example.com',
  networks: [{ name: 'lan', purpose: 'everything: heartbeat, replication and NFS', cidr: '192.168.0.0/24' }],
  nodes: [
    node('client', 'client', [nic('eth1', 'lan', '192.168.0.100/24')]),
    node('server1', 'server', [nic('eth1', 'lan', '192.168.0.172/24')]),
    node('server2', 'server', [nic('eth1', 'lan', '192.168.0.173/24')]),
  ],
  serviceAddresses: [{ address: '192.168.0.174/24', network: 'lan' }],
});

export function topology(edition: Edition, settings?: Settings): Topology {
  return withSerialLine(edition === 'period' ? period : current, settings);
}

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  resource: 'r0',
  dataImage: '/var/lib/lab/drbd-r0.img',
  metaImage: '/var/lib/lab/drbd-meta.img',
  drbdPort: 7788,
  mountPoint: '/data',
  exported: '/data/export',
  /** Where the clients mount the export. */
  clientMountPoint: '/data',
  /** Folder of the writers, below the export. */
  recordsFolder: 'lab',
  serialPort,
  baud: defaultBaud,
  haLog: '/var/log/ha-log',
} as const;

/** Folder of the writers as the clients see it. */
export const recordsDirectory = `${layout.clientMountPoint}/${layout.recordsFolder}`;

/** A path below the clients' mount -> the same file in the server's file system. */
export function onServer(clientPath: string): string {
  return `${layout.exported}${clientPath.slice(layout.clientMountPoint.length)}`;
}

/** Media over which heartbeat speaks, and what `cl_status hblinkstatus` calls them. */
export function links(settings: Settings): readonly string[] {
  return hasSerialLine(settings) ? [layout.nic, layout.serialPort] : [layout.nic];
}

export const replicated: Replicated = { ...layout, copyMount: '-t ext4', onServer };
