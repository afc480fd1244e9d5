import type { Topology } from '../../lab/machines/topology.ts';
import { fourMachines } from '../parts/cluster/machines.ts';
import { pacemakerLayout } from '../parts/pacemaker/nfs-cluster.ts';

/** Both editions have the same machines. */
export const topology = (): Topology => fourMachines('Corosync, replication and NFS');

/** Names and paths, mostly those of the article. */
export const layout = {
  ...pacemakerLayout,
  drbdPort: 7791,
  dataImage: '/var/opt/drbddisk',
  mountPoint: '/drbd/nfs',
  snapshotMountOptions: '-t xfs -o nouuid',
  exported: '/drbd/nfs/nfsroot',
  infoDirectory: '/drbd/nfs/var-lib-nfs',
  /** With nfsdcld=on, this lists the clients that may reclaim locks after a takeover. */
  clientsDirectory: '/drbd/nfs/nfs/nfsdcld',
  /** With portblock=on, this lists the TCP connections that the new active server resets after a takeover. */
  connectionsDirectory: '/drbd/nfs/nfs/connections',
  corosyncLog: '/var/log/cluster/corosync.log',
  nfsserverAgent: '/usr/lib/ocf/resource.d/heartbeat/nfsserver',
} as const;
