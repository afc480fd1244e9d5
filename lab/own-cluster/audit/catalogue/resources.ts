import type { Entry } from './entry.ts';

export const resourcesFindings = {
  'never-promoted': {
    finds: 'nothing makes DRBD primary',
    reason:
      'Pacemaker promotes DRBD only in a promotable clone; otherwise nothing that waits for the promotion ' +
      'starts. With DRBD 8, a mount or LUN fails to start on a device that nothing has promoted.',
    remedy:
      'Let the cluster manager promote DRBD. With Pacemaker, make it a clone with promotable=true and ' +
      'notify=true; older versions call this ms or master.',
    exceptions:
      'DRBD 9 promotes itself when the device is used. If you rely on that, copy /proc/drbd into the ' +
      'audited folder, so that lab can see the version.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['clone disks disk meta notify=true clone-max=2'],
        right: ['clone disks disk meta promotable=true notify=true clone-max=2'],
      },
    ],
    source: "the DRBD User's Guide, on Pacemaker",
  },
  'without-notify': {
    finds: 'the DRBD clone lacks notify=true',
    reason: 'The DRBD agent refuses to start without notifications.',
    remedy: 'Add the meta attribute notify=true to the clone.',
    exceptions: 'A resource with ignore_missing_notifications does not get this finding.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['clone disks disk meta promotable=true clone-max=2'],
        right: ['clone disks disk meta promotable=true notify=true clone-max=2'],
      },
    ],
    scenario: 'hard-halt',
    source: 'the agent ocf:linbit:drbd',
  },
  'runs-twice': {
    finds: 'an address or a non-cluster file system is cloned',
    reason:
      'With a cloned address, clients reach whichever server answers first, even one without the service. ' +
      'Two mounts of one disk destroy its file system, so the agent refuses to start without force_clones.',
    remedy: 'Add the resource to the group of the service instead.',
    exceptions:
      'CLUSTERIP (globally-unique=true) and the real servers of LVS (nic=lo) share an address on purpose. ' +
      'They do not get this finding, nor do read-only mounts and bind mounts.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['group nfs files nfsd share', 'clone addresses address'],
        right: ['group nfs files nfsd share address'],
      },
    ],
    source: 'the agents IPaddr2 and Filesystem',
  },
  'starts-at-boot': {
    finds: "the servers start a service or mount a disk at boot, although that is the cluster's job",
    reason:
      'A server that boots mounts a shared disk while the other has it, which destroys the file system. ' +
      'The mount of a DRBD device fails on a standby, and can keep it from booting. An enabled service ' +
      'starts without its disk, and runs on both servers.',
    remedy: 'On every server, add noauto to the line in fstab, and disable the service without stopping it.',
    exceptions: 'Clones and cluster file systems run on all servers, and do not get this finding.',
    examples: [
      {
        given: 'The cluster mounts /dev/sdb1, which the servers share.',
        file: 'etc/fstab',
        wrong: ['/dev/sdb1 /srv/nfs ext4 defaults 0 0'],
        right: ['/dev/sdb1 /srv/nfs ext4 noauto 0 0'],
      },
    ],
    source: 'fstab(5), noauto; systemd.mount(5), nofail',
  },
  'not-tied-to-data': {
    finds: 'a resource can start before its storage, or on another server',
    reason:
      'Its start can fail, and the service stays down. A service that starts without its file system may ' +
      'write to the local disk instead.',
    remedy:
      'Colocate it with its storage with the score INFINITY, and order it after that storage. For DRBD, ' +
      'name the promoted role and the action promote. With heartbeat or keepalived, start it after its ' +
      'storage, in the same line or script.',
    exceptions:
      'Its data may be elsewhere. If lab only supposes that the resource needs this storage, or has read ' +
      'only a part of the constraints, the finding is a warning.',
    examples: [
      {
        given: 'disks is the promotable clone of DRBD, and nfs the group of the service.',
        file: 'crm.txt',
        wrong: [
          'colocation nfs-with-disk inf: nfs disks:Promoted',
          'order disk-before-nfs Mandatory: disks:start nfs:start',
        ],
        right: [
          'colocation nfs-with-disk inf: nfs disks:Promoted',
          'order disk-before-nfs Mandatory: disks:promote nfs:start',
        ],
      },
    ],
    scenario: 'hard-halt',
    source: 'crm_simulate(8)',
  },
  'address-elsewhere': {
    finds: 'an address can run on a different server from its service',
    reason: 'Clients of this address then reach a server without the service.',
    remedy:
      'Add the address to the group of the service, or colocate it with the service with the score INFINITY.',
    exceptions: 'You may keep a spare address on one server on purpose, while the service has its own.',
    examples: [
      {
        given: 'The resource address has no constraint.',
        file: 'crm.txt',
        wrong: ['group nfs files nfsd share'],
        right: ['group nfs files nfsd share address'],
      },
    ],
    source: 'crm_simulate(8)',
  },
  'storage-follows-service': {
    finds: 'a colocation makes DRBD follow the service, instead of the other way round',
    reason: 'Pacemaker can choose a server on which DRBD cannot be promoted, and the service stays down.',
    remedy: 'Swap the two resources: colocate the service with the promoted role of DRBD.',
    examples: [
      {
        given: 'disks is the promotable clone of DRBD, and nfs the group of the service.',
        file: 'crm.txt',
        wrong: ['colocation nfs-with-disk inf: disks:Promoted nfs'],
        right: ['colocation nfs-with-disk inf: nfs disks:Promoted'],
      },
    ],
    scenario: 'planned-switchover',
    source: 'crm_simulate(8)',
  },
  'no-takeover': {
    finds: 'a resource never starts, or does not move when its server or its health check fails',
    reason:
      'The service stays down until an operator steps in. With Pacemaker, the usual causes are a ban that ' +
      'a manual move has left, maintenance mode, and a node in standby. With keepalived, they are a check ' +
      'that is ignored, always fails or cannot fail, and a weight that cannot move the address.',
    remedy:
      "Remove the cause that the finding names. With Pacemaker, 'crm_simulate --show-scores' shows where " +
      'a resource may run.',
    exceptions:
      "You may have stopped the resource, or tied it to one server, on purpose. DRBD's fence-peer handler " +
      'sets a constraint whose name begins with drbd-fence-by-handler; it keeps a replica that may have ' +
      'old data from being promoted. Do not remove it while that replica is out of date.',
    examples: [
      {
        given: 'A manual move has left the ban behind.',
        file: 'crm.txt',
        wrong: ['group nfs files nfsd share address', 'location cli-ban-nfs-on-nfs2 nfs -inf: nfs2'],
        right: ['group nfs files nfsd share address'],
      },
      {
        given:
          'The instance has nopreempt, and tracks this check. nginx runs on all servers, also on the standby.',
        file: 'keepalived.conf',
        wrong: ['vrrp_script alive {', '    script "/usr/bin/pgrep nginx"', '    weight -20', '}'],
        right: ['vrrp_script alive {', '    script "/usr/bin/pgrep nginx"', '}'],
      },
    ],
    scenario: 'power-cut',
    source: 'crm_simulate(8); keepalived, vrrp.c',
  },
  'fails-back': {
    finds: 'the service moves back automatically when a server returns',
    reason: 'Clients stall a second time, at an unplanned moment.',
    remedy:
      'With Pacemaker, set a resource-stickiness above the location and colocation scores, and clear any ' +
      'constraints left by a manual move. With heartbeat, set auto_failback off. With keepalived, set ' +
      "'state BACKUP' and 'nopreempt' on all servers, with priorities below 255; checks then must have no " +
      'weight.',
    examples: [
      {
        file: 'crm.txt',
        wrong: ['location prefer-nfs1 nfs inf: nfs1', 'rsc_defaults resource-stickiness=100'],
        right: ['location prefer-nfs1 nfs 50: nfs1', 'rsc_defaults resource-stickiness=100'],
      },
      {
        file: 'ha.cf',
        wrong: ['auto_failback on'],
        right: ['auto_failback off'],
      },
    ],
    scenario: 'hard-halt',
    source: 'crm_simulate(8); ha.cf(5), auto_failback',
  },
  'not-restarted': {
    finds: 'a service that fails stays down',
    reason: 'Pacemaker does not start the service again, so it stays down until an operator steps in.',
    remedy: 'Remove on-fail from its monitor, or set it to restart.',
    exceptions: 'You may want the service to stay down after a failure.',
    examples: [
      {
        file: 'crm.txt',
        wrong: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs \\',
          '    op monitor interval=20s on-fail=stop',
        ],
        right: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    source: 'crm_simulate(8)',
  },
  unwatched: {
    finds: 'nothing monitors a service, or the promoted role of DRBD',
    reason:
      'If the service dies on a healthy server, nothing restarts or moves it. Without a monitor for ' +
      "DRBD's promoted role, Pacemaker does not notice when the active replica loses its disk or its role.",
    remedy:
      'With Pacemaker, add a monitor; for DRBD, add one with role=Promoted (Master before Pacemaker 2.1) ' +
      'and a unique interval. With heartbeat, let mon or monit watch the service. With keepalived, define ' +
      'a vrrp_script that also succeeds on a standby, and name it in track_script.',
    exceptions: 'Another program may watch the service, and restart it.',
    examples: [
      {
        file: 'crm.txt',
        wrong: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs',
        ],
        right: [
          'primitive nfsd nfsserver \\',
          '    params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs \\',
          '    op monitor interval=20s',
        ],
      },
    ],
    source: 'Pacemaker Explained, "Monitoring Promotable Clone Resources"',
  },
} satisfies Record<string, Entry>;
