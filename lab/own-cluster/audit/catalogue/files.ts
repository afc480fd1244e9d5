import type { Entry } from './entry.ts';

export const filesFindings = {
  'unknown-option': {
    finds: 'an option name that looks like a typo',
    reason:
      'Pacemaker, Corosync and the agents ignore a misspelt option, as if you had not set it. heartbeat ' +
      'does not start with one. Nor does Corosync 3 if a line lacks its colon.',
    remedy: 'Correct the name. The finding suggests the closest one that lab knows.',
    exceptions:
      'The name may be your own, or belong to another version. lab reports only names that closely ' +
      'resemble a known one.',
    examples: [
      {
        file: 'corosync.conf',
        wrong: ['tokken: 3000'],
        right: ['token: 3000'],
      },
    ],
    source: 'the metadata of the agents and daemons, and their manuals',
  },
  rejected: {
    finds: 'an error that crm_verify, Corosync, keepalived or a resource agent reports',
    reason: 'The program ignores that part, or refuses to start. The finding quotes its message.',
    remedy:
      "Correct the line. On a server, 'crm_verify --live-check -V', 'crm_resource --validate --resource " +
      "<id>', 'corosync -t' and 'keepalived --config-test' show what your versions say. 'corosync -t' " +
      'does not notice errors in the quorum options.',
    exceptions:
      'lab runs its own releases of these programs, and yours may accept the line. The finding says so if ' +
      'that is likely.',
    examples: [
      {
        file: 'corosync.conf',
        wrong: ['token: 3000 # milliseconds'],
        right: ['# milliseconds', 'token: 3000'],
      },
    ],
    source: 'crm_verify(8); corosync(8); keepalived(8), --config-test',
  },
  'ignored-file': {
    finds:
      'an unused file: haresources in a Pacemaker cluster, or a DRBD file that drbd.conf does not include',
    reason:
      'Nothing in an ignored haresources is started. The options in a DRBD file that drbd.conf does not ' +
      'include have no effect.',
    remedy:
      'Move the resources of haresources to Pacemaker and delete the file, or turn crm off in ha.cf if ' +
      'Pacemaker should not manage them. Include the DRBD file, or delete it.',
    examples: [
      {
        given: 'The resource is defined in drbd.d/nfs.res.',
        file: 'drbd.conf',
        wrong: ['include "drbd.d/global_common.conf";'],
        right: ['include "drbd.d/global_common.conf";', 'include "drbd.d/*.res";'],
      },
    ],
    source: 'ha.cf(5), crm; drbd.conf(5), include',
  },
  'servers-differ': {
    finds: 'a line, file or secret that differs between the servers',
    reason:
      'The cluster behaves differently after a failover. Clients get errors if the new server lacks their ' +
      'export. Servers with different secrets may reject each other, and with keepalived both can then ' +
      'hold the address.',
    remedy:
      'Make the files the same, except for lines that name a server. Only the first difference in a file ' +
      'is shown, so run the audit again afterwards.',
    exceptions:
      'Lines that name the server or its peer, such as ucast and bindnetaddr, may differ, and so may ' +
      "keepalived's priorities. A file may be missing only from the audited folder, and not from the " +
      'server.',
    examples: [
      {
        given: 'nfs1/ha.cf has deadtime 10.',
        file: 'nfs2/ha.cf',
        wrong: ['deadtime 30'],
        right: ['deadtime 10'],
      },
    ],
  },
  'packaged-bug': {
    finds: 'the cluster meets a bug in a packaged agent or unit, which a twin may correct or lack',
    reason:
      'Some packaged agents and units have bugs that keep clients from connecting, make a planned move ' +
      'fail, or delay a takeover. If the twin corrects the bug or has another version, its runs do not ' +
      'show it.',
    remedy:
      'Each bug has its own remedy, which the finding gives. For portblock, see docs/guides/portblock.md.',
    exceptions:
      'If the files do not show your release, lab assumes the one that the twin would run, and lowers the ' +
      "severity. 'lab collect' records the release.",
    examples: [
      {
        given:
          'On Debian 12 and 13, iSCSITarget does not create the default portal of LIO. 192.0.2.100 is the ' +
          'address of the service.',
        file: 'crm.txt',
        wrong: [
          'primitive target iSCSITarget params iqn=iqn.2026-01.com.example:disk \\',
          '    implementation=lio-t op monitor interval=20s',
        ],
        right: [
          'primitive target iSCSITarget params iqn=iqn.2026-01.com.example:disk \\',
          '    implementation=lio-t portals=192.0.2.100:3260 op monitor interval=20s',
        ],
      },
    ],
    source: 'runs of twins with agents=packaged; ClusterLabs/resource-agents, pull requests 1924 and 2086',
  },
} satisfies Record<string, Entry>;
