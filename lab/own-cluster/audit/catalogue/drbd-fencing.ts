import type { Entry } from './entry.ts';

export const drbdFencingFindings = {
  'stale-takeover': {
    finds: 'DRBD has neither a fencing policy nor quorum',
    reason:
      'If replication fails first and the active server later, a standby with old data can take over. The ' +
      'writes that were acknowledged in between are lost. The handler drbd-peer-outdater does not prevent ' +
      'that unless heartbeat starts dopd.',
    remedy:
      'Set the policy resource-and-stonith, or resource-only if you have no fence device. It belongs in ' +
      'the section disk for DRBD 8.4, and in net for DRBD 9. Add the handlers too: crm-fence-peer.sh and ' +
      'crm-unfence-peer.sh for Pacemaker (with DRBD 9, their names end in .9.sh), or drbd-peer-outdater ' +
      'with dopd for heartbeat. DRBD has no handler for keepalived; use DRBD 9 with quorum and a third ' +
      'node, move to Pacemaker, or accept the risk.',
    exceptions:
      'A DRBD file that is missing from the folder may set the policy. With keepalived, accepting ' +
      'no-fencing also accepts this finding.',
    examples: [
      {
        given: 'DRBD 8.4 runs under Pacemaker, and each server has a fence device.',
        file: 'nfs.res',
        wrong: ['net { protocol C; }'],
        right: [
          'net { protocol C; }',
          'disk { fencing resource-and-stonith; }',
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    scenario: 'stale-standby',
    source: 'drbd.conf(5), fencing',
  },
  'handler-never-called': {
    finds: 'DRBD has a fence-peer handler, but no fencing policy',
    reason:
      'DRBD calls the handler only if it has a fencing policy. Without one, a standby with old data can ' +
      'take over, and acknowledged writes are lost.',
    remedy:
      'Set the policy resource-and-stonith, or resource-only if you have no fence device. It belongs in ' +
      'the section disk for DRBD 8.4, and in net for DRBD 9. With crm-fence-peer.sh, also add the handler ' +
      "unfence-peer. With keepalived, remove the handler instead if it is one of DRBD's own, which do not " +
      'work there.',
    exceptions:
      "If DRBD's quorum protects the data, this is only a note, and you can remove the handler. A DRBD " +
      'file that is missing from the folder may set the policy.',
    examples: [
      {
        given: 'DRBD 8.4 runs under Pacemaker, and each server has a fence device.',
        file: 'nfs.res',
        wrong: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
        right: [
          'disk { fencing resource-and-stonith; }',
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    scenario: 'stale-standby',
    source: 'drbd.conf(5), fencing',
  },
  'policy-without-handler': {
    finds: 'DRBD has a fencing policy, but no fence-peer handler',
    reason:
      'DRBD cannot mark a lost peer as outdated, so it refuses the promotion or blocks all writes. ' +
      'crm-fence-peer.sh counts as a handler only under Pacemaker.',
    remedy:
      'Add the handlers: crm-fence-peer.sh and crm-unfence-peer.sh for Pacemaker (with DRBD 9, their ' +
      'names end in .9.sh), or drbd-peer-outdater with dopd for heartbeat. With keepalived, write one ' +
      'that outdates or powers off the peer, or move to Pacemaker. If you remove the policy instead, a ' +
      'standby with old data can take over.',
    exceptions: 'A DRBD file that is missing from the folder may set the handler.',
    examples: [
      {
        given: 'DRBD 8.4 runs under Pacemaker, and each server has a fence device.',
        file: 'nfs.res',
        wrong: ['disk { fencing resource-and-stonith; }'],
        right: [
          'disk { fencing resource-and-stonith; }',
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    scenario: 'hard-halt',
    source: 'drbd.conf(5), fencing',
  },
  'handler-of-other-version': {
    finds: 'a handler script for DRBD 8.4 is used with DRBD 9, or the reverse',
    reason:
      'With DRBD 9, the script for 8.4 can leave a constraint that forbids every takeover, or set none. ' +
      'The script for DRBD 9 expects values that DRBD 8.4 does not pass to its handlers.',
    remedy:
      'Read the version in /proc/drbd. Use crm-fence-peer.sh and crm-unfence-peer.sh with 8.4, and the ' +
      'scripts whose names end in .9.sh with 9.',
    exceptions:
      'If the files do not show the version, this is only a note. Copy /proc/drbd into the audited folder ' +
      'to settle it.',
    examples: [
      {
        given: '/proc/drbd shows version 8.4.',
        file: 'nfs.res',
        wrong: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";',
          '}',
        ],
        right: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    source: 'crm-fence-peer.sh and crm-fence-peer.9.sh of drbd-utils',
  },
  'never-unfenced': {
    finds: 'crm-fence-peer.sh without crm-unfence-peer.sh',
    reason:
      'crm-fence-peer.sh bans the peer when replication fails. If no handler lifts the ban, nothing takes ' +
      'over at the next failure, even if the replicas are in sync again.',
    remedy: 'Add the handler unfence-peer, with crm-unfence-peer.sh, or crm-unfence-peer.9.sh for DRBD 9.',
    exceptions:
      'Your own script may lift the ban, or a DRBD file that is missing from the folder may set the ' +
      'handler. The finding is then a warning.',
    examples: [
      {
        given: 'DRBD 8.4 runs under Pacemaker, and each server has a fence device.',
        file: 'nfs.res',
        wrong: ['handlers {', '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";', '}'],
        right: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    source: 'drbd.conf(5), unfence-peer',
  },
  'racy-unfencing': {
    finds: 'crm-unfence-peer.sh runs as after-resync-target, not as unfence-peer',
    reason:
      'after-resync-target can run before all volumes are in sync, or after the link has failed again. It ' +
      'then lifts the ban too early.',
    remedy: 'Call the script from unfence-peer instead.',
    exceptions: 'DRBD before 8.4.7 does not have unfence-peer.',
    examples: [
      {
        given: 'DRBD 8.4 runs under Pacemaker, and each server has a fence device.',
        file: 'nfs.res',
        wrong: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
        right: [
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.sh";',
          '}',
        ],
      },
    ],
    source: 'Linux, commit 26a96110abf7',
  },
  'handler-hangs': {
    finds: 'the handler pri-on-incon-degr hangs, because it syncs the disks before it stops the server',
    reason:
      'DRBD holds writes until its handler returns, and the handler waits until all disks are synced. So ' +
      'a server that has lost its disk and its peer hangs, and keeps the service.',
    remedy: "Stop the server without a sync, e.g. with 'halt -f -f -n'.",
    exceptions: 'A handler that writes to /proc/sysrq-trigger first does not get this finding.',
    examples: [
      {
        given: 'This line is in the section handlers.',
        file: 'nfs.res',
        wrong: ['pri-on-incon-degr "halt -f";'],
        right: ['pri-on-incon-degr "halt -f -f -n";'],
      },
    ],
    source: 'halt(8), --no-sync',
  },
  'quorum-of-two': {
    finds: 'DRBD needs a majority, and has only two replicas',
    reason: 'When one server fails, the other has no majority, and cannot be promoted or write.',
    remedy: 'Add a third node without a disk, or use a fencing policy instead of quorum.',
    examples: [
      {
        given: 'DRBD 9 runs on two servers under Pacemaker, and each has a fence device.',
        file: 'nfs.res',
        wrong: ['options { quorum majority; }'],
        right: [
          'net { fencing resource-and-stonith; }',
          'handlers {',
          '    fence-peer "/usr/lib/drbd/crm-fence-peer.9.sh";',
          '    unfence-peer "/usr/lib/drbd/crm-unfence-peer.9.sh";',
          '}',
        ],
      },
    ],
    source: 'drbd.conf(5) of DRBD 9, quorum',
  },
} satisfies Record<string, Entry>;
