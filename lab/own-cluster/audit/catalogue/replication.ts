import type { Entry } from './entry.ts';

export const replicationFindings = {
  'async-replication': {
    finds: 'DRBD, PostgreSQL or Redis acknowledges writes before its peer has stored them',
    reason:
      "With DRBD's protocol A, the last acknowledged writes can be lost if the active server crashes; " +
      'with protocol B, if both servers lose power. PostgreSQL with rep_mode=async, and Redis, can lose ' +
      'them when the primary fails.',
    remedy:
      'Use protocol C between servers that take over from each other. For PostgreSQL, set rep_mode=sync, ' +
      'or accept the risk.',
    exceptions:
      'Protocols A and B are usual for a remote replica that is only a backup. Accept the finding for ' +
      'Redis if it is only a cache, or if its clients use WAIT.',
    examples: [
      {
        file: 'nfs.res',
        wrong: ['net { protocol A; }'],
        right: ['net { protocol C; }'],
      },
    ],
    source: 'drbd.conf(5), protocol; ocf_heartbeat_pgsql(7), rep_mode',
  },
  'copied-later': {
    finds: 'the data is on local disks, and a program such as lsyncd or rsync copies it later',
    reason:
      'The copy is made only after clients have written. At a failover, the writes that were not copied ' +
      'yet are lost.',
    remedy: 'Put the data on DRBD with protocol C, or on a shared disk.',
    exceptions:
      'Accept the finding if clients never write there, or if the copy is only a backup of storage that ' +
      'the servers share.',
    examples: [
      {
        given: 'The right line needs a DRBD resource nfs, onto which you have moved the data.',
        file: 'haresources',
        wrong: ['nfs1 nfs-kernel-server lsyncd 192.0.2.100'],
        right: ['nfs1 drbddisk::nfs Filesystem::/dev/drbd0::/srv/nfs::ext4 nfs-kernel-server 192.0.2.100'],
      },
    ],
    source: 'lsyncd(1); rsync(1)',
  },
  'lazy-writes': {
    finds: 'MySQL, MariaDB, PostgreSQL or Samba confirms a write before it is on the disk',
    reason:
      'DRBD and a shared disk have only what the service has flushed. If the active server crashes, the ' +
      'other one lacks the last confirmed writes. With fsync=off, the database can also be corrupt.',
    remedy: 'Give the option the value that the finding names, on every server. Writes get slower.',
    exceptions:
      'Accept the finding if you can afford to lose the last writes. It is a warning if the harm depends ' +
      'on your storage, your tables or the binary log.',
    examples: [
      {
        file: 'etc/mysql/my.cnf',
        wrong: ['innodb_flush_log_at_trx_commit = 2'],
        right: ['innodb_flush_log_at_trx_commit = 1'],
      },
    ],
    scenario: 'power-cut',
    source:
      'MariaDB, "InnoDB System Variables"; PostgreSQL, "Non-Durable Settings"; smb.conf(5), strict sync',
  },
  'unguarded-disk': {
    finds: 'fencing by reservation does not cover the disk with the data',
    reason:
      'fence_scsi and fence_mpath leave the server running, and only take away the disks in devices. ' +
      'The fenced server can still write to any other disk, while the new one has mounted it.',
    remedy:
      'List every disk with data in devices. Change that while the service is stopped, because a server ' +
      'cannot write to a reserved disk until it is unfenced.',
    exceptions:
      'A disk has several names. If the two names are of different kinds, lab takes on trust that they ' +
      'mean the same disk.',
    examples: [
      {
        given: 'The data is on /dev/sdb1.',
        file: 'crm.txt',
        wrong: [
          'primitive keys stonith:fence_scsi params devices=/dev/sdc \\',
          '    pcmk_host_list="nfs1 nfs2" meta provides=unfencing',
        ],
        right: [
          'primitive keys stonith:fence_scsi params devices=/dev/sdb \\',
          '    pcmk_host_list="nfs1 nfs2" meta provides=unfencing',
        ],
      },
    ],
    source: 'fence_scsi(8), devices',
  },
  'no-flushes': {
    finds: 'DRBD does not flush the cache of its disk',
    reason: 'A power cut can lose writes on a replica that DRBD still considers up to date.',
    remedy: 'Switch disk-flushes and md-flushes on.',
    exceptions: 'The caches of the disks may be non-volatile.',
    examples: [
      {
        given: 'This line is in the section disk.',
        file: 'nfs.res',
        wrong: ['disk-flushes no;'],
        right: ['disk-flushes yes;'],
      },
    ],
    source: 'drbd.conf(5), disk-flushes',
  },
  'two-primaries': {
    finds:
      'DRBD allows two primaries under a non-cluster file system, or Pacemaker promotes two although DRBD ' +
      'allows one',
    reason:
      'With allow-two-primaries, DRBD no longer prevents a mount on both servers, which destroys a file ' +
      'system such as ext4 or XFS. Without it, a second promotion by Pacemaker fails while the replicas ' +
      'are connected.',
    remedy:
      "Unless you need two primaries, remove allow-two-primaries and 'become-primary-on both', and set " +
      'promoted-max=1 (master-max in older versions).',
    exceptions: 'GFS2, OCFS2 and the live migration of virtual machines need two primaries.',
    examples: [
      {
        given: 'The file system on the device is ext4.',
        file: 'nfs.res',
        wrong: ['net { protocol C; allow-two-primaries; }'],
        right: ['net { protocol C; }'],
      },
    ],
    source: 'drbd.conf(5), allow-two-primaries',
  },
  'discards-writes': {
    finds: 'DRBD resolves a split brain automatically, and discards the writes to one side',
    reason: 'After a split brain, DRBD can discard acknowledged writes before an operator can review them.',
    remedy:
      'Use disconnect or consensus, with after-sb-0pri discard-zero-changes, and resolve split brains by hand.',
    exceptions: 'The policy does no harm if fencing prevents every split brain.',
    examples: [
      {
        given: 'This line is in the section net.',
        file: 'nfs.res',
        wrong: ['after-sb-0pri discard-younger-primary;'],
        right: ['after-sb-0pri discard-zero-changes;'],
      },
    ],
    scenario: 'split-brain',
    source: 'drbd.conf(5), after-sb-0pri',
  },
  'boots-alone': {
    finds: 'DRBD stops waiting for its peer at boot, and heartbeat promotes a replica that may be old',
    reason: 'A server that boots alone becomes active when wfc-timeout has expired, even with old data.',
    remedy:
      'Remove wfc-timeout, or set it to 0. A server that boots alone then waits until its peer returns or ' +
      'an operator decides.',
    exceptions:
      'With a fencing policy, the fence-peer handler may prevent the promotion, so the finding is only a ' +
      'warning.',
    examples: [
      {
        given: 'heartbeat manages the cluster.',
        file: 'nfs.res',
        wrong: ['startup { wfc-timeout 5; }'],
        right: ['startup { wfc-timeout 0; }'],
      },
    ],
    scenario: 'degraded-boot',
    source: 'drbd.conf(5), wfc-timeout',
  },
  'needs-drbd-9': {
    finds: 'an option that the in-kernel DRBD 8.4 does not support',
    reason: 'With the in-kernel DRBD 8.4, drbdadm reports a parse error, even if drbd-utils is version 9.',
    remedy:
      "Check the version in /proc/drbd. If it is 8.4, install LINBIT's module, or write the file for 8.4.",
    exceptions:
      'The line is correct if you run DRBD 9. If the files do not show the version, this is only a note.',
    examples: [
      {
        given: '/proc/drbd shows version 8.4, which expects the fencing policy in the section disk.',
        file: 'nfs.res',
        wrong: ['net { protocol C; fencing resource-and-stonith; }'],
        right: ['net { protocol C; }', 'disk { fencing resource-and-stonith; }'],
      },
    ],
    source: 'drbdadm of 8.4 and 9',
  },
  'not-replicated': {
    finds: 'data bypasses DRBD or is outside the cluster-managed mounts, or DRBD runs on one server only',
    reason:
      "Data outside DRBD and the cluster's mounts stays on the server's own disk, so the other server " +
      "does not have it after a failover. A mount of DRBD's backing disk cannot start while DRBD holds " +
      'that disk; if it does start, nothing is replicated. With clone-max=1, the other server receives no ' +
      'writes.',
    remedy:
      'Mount the DRBD device, and move the data below that mount. Set clone-max to the number of servers ' +
      'with a replica.',
    exceptions:
      'The folder may be a symlink into a mount of the cluster; name the target instead. All servers may ' +
      'mount shared storage there. clone-max=1 is correct if the peer is at another site.',
    examples: [
      {
        given: '/dev/sdb is the backing disk of /dev/drbd0.',
        file: 'crm.txt',
        wrong: [
          'primitive files Filesystem params device=/dev/sdb directory=/srv/nfs fstype=ext4 \\',
          '    op monitor interval=20s',
        ],
        right: [
          'primitive files Filesystem params device=/dev/drbd0 directory=/srv/nfs fstype=ext4 \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    source: 'drbd.conf(5), disk; Pacemaker Explained, clone-max',
  },
  'wrong-device': {
    finds: 'a mount or LUN uses a volume group or DRBD device that the cluster does not activate for it',
    reason:
      'The cluster promotes or activates one device, and the service uses another. So the service does ' +
      'not start, or uses data that does not move with it.',
    remedy:
      'Make the names agree: use the device that the cluster activates, or activate the one that has the data.',
    exceptions:
      'Something else may activate the device, such as DRBD 9, which promotes itself. Or each server may ' +
      'activate the volume on a disk that they share.',
    examples: [
      {
        given: 'The data is on /dev/drbd0, which the cluster promotes.',
        file: 'crm.txt',
        wrong: [
          'primitive files Filesystem params device=/dev/drbd1 directory=/srv/nfs fstype=ext4 \\',
          '    op monitor interval=20s',
        ],
        right: [
          'primitive files Filesystem params device=/dev/drbd0 directory=/srv/nfs fstype=ext4 \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    source: 'the agents Filesystem, LVM-activate and ocf:linbit:drbd',
  },
} satisfies Record<string, Entry>;
