import type { Topology } from '../../lab/machines/topology.ts';
import { common, fourMachines } from '../parts/cluster/machines.ts';

/** Both editions have the same machines. */
export const topology = (): Topology => fourMachines('Corosync, replication and NFS');

/** Names and paths, mostly those of the article. */
export const layout = {
  ...common,
  resource: 'nfs',
  drbdPort: 7791,
  dataImage: '/var/opt/drbddisk',
  mountPoint: '/drbd/nfs',
  copyMount: '-t xfs -o nouuid',
  exported: '/drbd/nfs/nfsroot',
  infoDirectory: '/drbd/nfs/var-lib-nfs',
  /** With nfsdcld=on: who may reclaim locks after a takeover. */
  clientsDirectory: '/drbd/nfs/nfs/nfsdcld',
  /** With portblock=on: TCP connections that the next server resets. */
  connectionsDirectory: '/drbd/nfs/nfs/connections',
  /** Where the clients mount the export. */
  clientMountPoint: '/mnt',
  /** Folder of the writers, below the export; not the article's. */
  recordsFolder: 'lab',
  serviceName: 'nfsvip',
  network: '192.168.33.0/24',
  corosyncLog: '/var/log/cluster/corosync.log',
  /** What Corosync, Pacemaker and its agents tell syslog, with microseconds; not the article's. */
  clusterLog: '/var/log/ha-log',
  nfsserverAgent: '/usr/lib/ocf/resource.d/heartbeat/nfsserver',
  /** Where the plan leaves the configuration that it pushed; not the article's. */
  cib: '/root/lab-cib.xml',
} as const;
