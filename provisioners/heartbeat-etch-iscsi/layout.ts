import { Topology } from '../../lab/machines/topology.ts';
import type { Edition } from '../../lab/plans/plan.ts';
import { common, fourMachines, node } from '../parts/cluster/machines.ts';
import type { ReplicatedFileSystem } from '../parts/cluster/replicas.ts';
import { firstExtentMib, volumePath } from '../parts/cluster/lvm.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import type { Settings } from '../../lab/stack.ts';

type Node = Topology['nodes'][number];

const slaves = ['eth1', 'eth2', 'eth3'];

const plain = fourMachines('heartbeat, replication, NFS and iSCSI');
/** The servers have a bond of three network cards. */
const current = Topology.parse({
  ...plain,
  nodes: plain.nodes.map((each) =>
    each.role === 'client' ? each : server(each.name, 'cluster', each.nics[0]?.address ?? ''),
  ),
});

/**
 * The article's two servers; it describes no client. Their network cards have other numbers than in the article, because providers use
 * eth0 themselves. The article gives DRBD a network, 192.168.2.0, but no card for it; here that is eth4.
 */
const period = Topology.parse({
  domain: 'linuxfellaz.net',
  networks: [
    { name: 'storage', purpose: 'iSCSI and NFS, over the bond', cidr: '192.168.178.0/24' },
    { name: 'replication', purpose: 'DRBD', cidr: '192.168.2.0/24' },
  ],
  nodes: [
    periodServer('master', '192.168.178.2/24', '192.168.2.1/24'),
    periodServer('slave', '192.168.178.3/24', '192.168.2.2/24'),
  ],
  serviceAddresses: [{ address: '192.168.178.174/24', network: 'storage' }],
});

function server(name: string, network: string, address: string): Node {
  return {
    ...node(
      name,
      'server',
      slaves.map((slave) => ({ name: slave, network, promiscuous: true })),
    ),
    bonds: [{ name: 'bond0', slaves, network, address }],
  };
}

function periodServer(name: string, address: string, replication: string): Node {
  const bonded = server(name, 'storage', address);
  return {
    ...bonded,
    nics: [...bonded.nics, { name: 'eth4', network: 'replication', address: replication }],
  };
}

export function topology(edition: Edition, settings?: Settings): Topology {
  return edition === 'period' ? period : withSerialLine(current, settings);
}

/** Names and paths of the current edition. */
export const layout = {
  ...common,
  /** A logical volume is already a device-mapper device. */
  dataDisk: 'vol-data',
  resource: 'r0',
  drbdPort: 7788,
  dataImage: '/var/lib/lab/drbd-r0.img',
  metaImage: '/var/lib/lab/drbd-meta.img',
  volume: { physicalVolume: '/dev/loop0', group: 'vol', name: 'data' },
  /** Extents of the volume group that stay free, for snapshots. */
  spareMib: 8,
  mountPoint: '/data',
  exported: '/data/export',
  /** Folders of the LUN files: on the replicated device, and as in the article on the server's own disk. */
  lunFolder: '/data/iscsi',
  localLunFolder: '/home/iSCSI',
  iqn: 'iqn.2001-04.com.example:storage.disk2.sys1.xyz',
  lunNames: ['LUN0', 'LUN1', 'LUN2'],
  /** Where a client mounts the file system on its LUN, and the NFS export. */
  clientMountPoint: '/mnt/lun',
  nfsMountPoint: '/mnt/nfs',
  /** Folder below the export for files of the clients. */
  recordsFolder: 'lab',
  nic: 'bond0',
  haLog: '/var/log/ha-log',
  systemLog: '/var/log/syslog',
} as const;

export const lowerDevice = volumePath(layout.volume);

export const replicated: ReplicatedFileSystem = {
  ...layout,
  dataOffsetMib: firstExtentMib,
  copyMount: '-t ext4',
};

/** The files behind the LUNs on a server that serves them. */
export function lunFiles(ha: boolean): string[] {
  const folder = ha ? layout.lunFolder : layout.localLunFolder;
  return layout.lunNames.map((name) => `${folder}/${name}`);
}

/** Where the clients reach the target: at the service address when it moves, else at the one server that has it. */
export function portal(ha: boolean): { iqn: string; address: string } {
  const own = current.nodes.find(({ name }) => name === layout.preferred)?.bonds?.[0]?.address ?? '';
  return { iqn: layout.iqn, address: ha ? layout.service : (own.split('/')[0] ?? '') };
}

/** Which of the files a client has for itself, counted from 0: a file system may be mounted by one machine only. */
export function lunOf(clients: readonly string[], name: string): number {
  return Math.max(0, clients.indexOf(name));
}
