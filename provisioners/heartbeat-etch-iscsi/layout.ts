import { addressOn, Topology, type Node } from '../../lab/machines/topology.ts';
import type { Settings } from '../../lab/stack.ts';
import { firstExtentMib } from '../parts/cluster/lvm.ts';
import { clients, fourMachines, node } from '../parts/cluster/machines.ts';
import { withSerialLine } from '../parts/heartbeat/heartbeat-media.ts';
import { howtoLayout } from '../parts/heartbeat/nfs-howto.ts';
import { diskPath, type Portal } from '../parts/iscsi/iscsi-initiator.ts';
import { firstLun } from '../parts/iscsi/iscsi-target.ts';

const slaves = ['eth1', 'eth2', 'eth3'];

const base = fourMachines('heartbeat, replication, NFS and iSCSI');
/** The servers have a bond of three network cards. */
const current = Topology.parse({
  ...base,
  nodes: base.nodes.map((each) =>
    each.role === 'client' ? each : bondedServer(each.name, 'cluster', each.nics[0]?.address ?? ''),
  ),
});

export function bondedServer(name: string, network: string, address: string): Node {
  const nics = slaves.map((slave) => ({ name: slave, network, promiscuous: true }));
  return { ...node(name, 'server', nics), bonds: [{ name: 'bond0', slaves, network, address }] };
}

export const topology = (settings?: Settings): Topology => withSerialLine(current, settings);

/** Names and paths of the current edition. */
export const layout = {
  ...howtoLayout,
  /**
   * The device that disk faults act on. A logical volume is already a device-mapper device, so no extra one
   * is needed.
   */
  dataDisk: 'vol-data',
  volume: { physicalVolume: '/dev/loop0', group: 'vol', name: 'data' },
  /** Space that is left free in the volume group for snapshots. */
  spareMib: 8,
  dataOffsetMib: firstExtentMib,
  /**
   * The folder of the LUN files: on the replicated device (iscsi.ha=on), or on the server's own disk as in
   * the article.
   */
  lunFolder: '/data/iscsi',
  localLunFolder: '/home/iSCSI',
  iqn: 'iqn.2001-04.com.example:storage.disk2.sys1.xyz',
  lunNames: ['LUN0', 'LUN1', 'LUN2'],
  /** Where a client mounts the file system on its LUN, and the NFS export. */
  clientMountPoint: '/mnt/lun',
  nfsMountPoint: '/mnt/nfs',
  nic: 'bond0',
} as const;

/**
 * Returns the paths of the LUNs' backing files. Here and below, `ha` is the value of the setting iscsi.ha.
 */
export function lunFiles(ha: boolean): string[] {
  const folder = ha ? layout.lunFolder : layout.localLunFolder;
  return layout.lunNames.map((name) => `${folder}/${name}`);
}

/**
 * Returns where the clients reach the target: at the service address with iscsi.ha=on, otherwise at the first
 * server.
 */
export function portal(ha: boolean): Portal {
  return { iqn: layout.iqn, address: ha ? layout.service : addressOn(current, layout.preferred, 'cluster') };
}

/** Returns the index of a client's own LUN file. Only one machine may mount each file system. */
export function lunOf(client: string): number {
  return Math.max(0, clients.indexOf(client));
}

/** Returns the path that udev gives to a client's LUN on that client. */
export function diskOf(client: string, ha: boolean): string {
  return diskPath(portal(ha), firstLun + lunOf(client));
}
