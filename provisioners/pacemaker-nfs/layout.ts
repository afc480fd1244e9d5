import { fourMachines } from '../parts/cluster/machines.ts';
import { pacemakerLayout } from '../parts/pacemaker/nfs-cluster.ts';

export const machines = fourMachines('the clients of NFS, and Corosync', {
  cidr: '192.168.34.0/24',
  addresses: ['192.168.34.21/24', '192.168.34.22/24'],
});

export const layout = {
  ...pacemakerLayout,
  dataImage: '/var/lib/lab/drbd-nfs.img',
  drbdPort: 7788,
  mountPoint: '/data',
  snapshotMountOptions: '-t ext4',
  exported: '/data/export',
  /** Where nfsdcld lists the clients that may reclaim locks after a takeover. */
  clientsDirectory: '/data/nfs/nfsdcld',
  /**
   * Lists the TCP connections that the new active server resets, so that clients notice a takeover at once.
   */
  connectionsDirectory: '/data/nfs/connections',
  corosyncLog: '/var/log/corosync/corosync.log',
} as const;
