import type { Entry } from './entry.ts';

export const nfsAndIscsiFindings = {
  'async-export': {
    finds: 'NFS acknowledges writes before they reach the disk',
    reason:
      'The server acknowledges writes that are only in its memory, even after fsync. A crash loses them.',
    remedy: 'Export the folder with sync.',
    exceptions: 'A read-only export does not get this finding.',
    examples: [
      {
        file: 'exports',
        wrong: ['/srv/nfs/share 192.0.2.0/24(rw,async)'],
        right: ['/srv/nfs/share 192.0.2.0/24(rw,sync)'],
      },
    ],
    scenario: 'power-cut',
    source: 'exports(5), async',
  },
  'unmanaged-export': {
    finds: '/etc/exports names a folder on a disk that moves, but the cluster does not start NFS',
    reason:
      'Nothing exports the folder again after a move, so clients may get errors. An NFS server that keeps ' +
      'running can also keep the old server from unmounting the disk.',
    remedy:
      'Let the cluster start the NFS server after the file system and before the address. That interrupts ' +
      'the clients, so try it on a twin first.',
    exceptions: 'The line may be left over, and no NFS server may run.',
    examples: [
      {
        given: '/etc/exports has /srv/nfs/share.',
        file: 'haresources',
        wrong: ['nfs1 drbddisk::nfs Filesystem::/dev/drbd0::/srv/nfs::ext4 192.0.2.100'],
        right: ['nfs1 drbddisk::nfs Filesystem::/dev/drbd0::/srv/nfs::ext4 nfs-kernel-server 192.0.2.100'],
      },
    ],
    source: 'exportfs(8)',
  },
  'client-list': {
    finds: 'an exportfs resource has several clients in its clientspec',
    reason:
      "The agent exportfs takes only one client or network. Given a list, Debian's agent exports nothing, " +
      'so these clients cannot mount the directory.',
    remedy: 'Use one exportfs resource for each client or network.',
    examples: [
      {
        file: 'crm.txt',
        wrong: [
          'primitive share exportfs params directory=/srv/nfs/share fsid=1 \\',
          '    clientspec="192.0.2.31 192.0.2.32" options=rw,sync op monitor interval=20s',
          'group nfs files nfsd share address',
        ],
        right: [
          'primitive share exportfs params directory=/srv/nfs/share fsid=1 \\',
          '    clientspec=192.0.2.31 options=rw,sync op monitor interval=20s',
          'primitive share2 exportfs params directory=/srv/nfs/share fsid=1 \\',
          '    clientspec=192.0.2.32 options=rw,sync op monitor interval=20s',
          'group nfs files nfsd share share2 address',
        ],
      },
    ],
    source: 'ocf_heartbeat_exportfs(7), clientspec',
  },
  'waits-for-lease': {
    finds: 'an export waits for the NFSv4 lease when it stops',
    reason:
      'Each such export makes a planned move longer by the lease time, which is 90 s by default. If the ' +
      'stop timeout is shorter than that, the stop fails.',
    remedy:
      'Run nfsserver in the same group as the export, with nfs_shared_infodir on the data disk, and ' +
      'remove wait_for_leasetime_on_stop.',
    examples: [
      {
        given: 'nfsserver is in the same group, and has nfs_shared_infodir on the data disk.',
        file: 'crm.txt',
        wrong: [
          'primitive share exportfs params directory=/srv/nfs/share fsid=1 \\',
          '    clientspec=192.0.2.0/24 options=rw,sync \\',
          '    wait_for_leasetime_on_stop=true op monitor interval=20s',
        ],
        right: [
          'primitive share exportfs params directory=/srv/nfs/share fsid=1 \\',
          '    clientspec=192.0.2.0/24 options=rw,sync op monitor interval=20s',
        ],
      },
    ],
    scenario: 'planned-switchover',
    source: 'the agent exportfs',
  },
  'state-stays-behind': {
    finds: 'the NFS state is on a local disk',
    reason:
      'An NFS server records its clients in /var/lib/nfs. If that folder does not fail over, the other ' +
      'server does not know the clients, so they lose their locks.',
    remedy:
      'With Pacemaker, start ocf:heartbeat:nfsserver after the file system, with nfs_shared_infodir on ' +
      'it, in a folder that is neither exported nor used by another service. Otherwise, link /var/lib/nfs ' +
      'to a folder on the disk that fails over.',
    exceptions:
      'Your clients may use no locks. If /var/lib/nfs already is such a link, include it in the files ' +
      'that you audit.',
    examples: [
      {
        given:
          'The group mounts /srv/nfs before it starts nfsd, and exports only /srv/nfs/share. For ' +
          'nfs_server_scope, see the finding server-scope.',
        file: 'crm.txt',
        wrong: ['primitive nfsd nfsserver op monitor interval=20s'],
        right: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    scenario: 'hard-halt',
    source: 'nfsdcld(8); the agent nfsserver',
  },
  'server-scope': {
    finds: 'the servers have different NFS server scopes, so NFSv4.1 clients lose their locks at a failover',
    reason:
      'By default, each server reports its own host name as its scope. Clients with NFSv4.1 or later then ' +
      'lose their locks at a failover, although the NFS state moves.',
    remedy:
      'Give all servers the same scope: with nfs_server_scope (resource-agents 4.10 or newer), or with ' +
      'scope in [nfsd] of nfs.conf, if rpc.nfsd(8) lists that option.',
    exceptions:
      'Your clients may use a version before NFSv4.1, or nfs-server.service may set the scope already, so ' +
      'this is only a note.',
    examples: [
      {
        file: 'crm.txt',
        wrong: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state \\',
          '    op monitor interval=20s',
        ],
        right: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    scenario: 'hard-halt',
    source: 'RFC 8881, section 2.10.4',
  },
  'address-before-export': {
    finds: 'clients can reach the server before the export is active',
    reason:
      'The address starts before the export, and stops after it. Meanwhile, clients reach a server ' +
      'without the export, and get EACCES or ESTALE, even on a hard mount.',
    remedy:
      'Start the address last, or keep port 2049 closed until the export is active, as docs/guides/portblock.md ' +
      'describes.',
    exceptions:
      'If another address of the service is safe, clients may use only that one, so this is only a note. ' +
      'Exports in /etc/exports are safe, because they are loaded before nfsd answers.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['group nfs files address nfsd share'],
        right: ['group nfs files nfsd share address'],
      },
    ],
    scenario: 'planned-switchover',
    source: 'the agents exportfs and portblock',
  },
  'address-before-lun': {
    finds: 'iSCSI clients can reach the target while it lacks its LUN',
    reason:
      'The address starts before the LUN, and stops after it. Meanwhile, clients reach a target without ' +
      'the LUN and get EIO, and their file systems can become read-only.',
    remedy:
      "Start the address last, or keep the target's port closed until all LUNs are active, as " +
      'docs/guides/portblock.md describes.',
    exceptions:
      'If another address of the service is safe, clients may use only that one, so this is only a note. ' +
      'tgt adds and removes a LUN quickly, so most of its failovers go well, and it gets only a warning.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['group san address target lun'],
        right: ['group san target lun address'],
      },
    ],
    scenario: 'planned-switchover',
    source: 'the agents iSCSILogicalUnit and portblock',
  },
} satisfies Record<string, Entry>;
