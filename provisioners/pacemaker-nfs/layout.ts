import { common, fourMachines } from '../parts/cluster/machines.ts';

export const machines = fourMachines('the clients of NFS, and Corosync', {
  cidr: '192.168.34.0/24',
  addresses: ['192.168.34.21/24', '192.168.34.22/24'],
});

export const layout = {
  ...common,
  resource: 'nfs',
  dataImage: '/var/lib/lab/drbd-nfs.img',
  drbdPort: 7788,
  mountPoint: '/data',
  copyMount: '-t ext4',
  exported: '/data/export',
  /** Who may reclaim locks after a takeover (nfsdcld). */
  clientsDirectory: '/data/nfs/nfsdcld',
  /** TCP connections that the next server resets, so that clients notice it at once. */
  connectionsDirectory: '/data/nfs/connections',
  /** Where the clients mount the export. */
  clientMountPoint: '/mnt',
  /** Folder of the writers, below the export. */
  recordsFolder: 'lab',
  serviceName: 'nfsvip',
  network: '192.168.33.0/24',
  corosyncLog: '/var/log/corosync/corosync.log',
  /** What Corosync, Pacemaker and its agents tell syslog, with microseconds. */
  clusterLog: '/var/log/ha-log',
  /** Where the plan leaves the configuration of Pacemaker. */
  cib: '/root/lab-cib.xml',
} as const;
