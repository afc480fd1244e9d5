import type { Entry } from './entry.ts';

export const coverageFindings = {
  'not-checked': {
    finds: 'an important part is missing, empty or unreadable; the exit code is 2',
    reason: 'The audit may have missed problems in that part, so it cannot pass.',
    remedy:
      "Add the file that the finding names. 'lab collect' copies the live configuration from the servers.",
    exceptions:
      'lab cannot check some parts, such as a database that replicates itself. Check such a part ' +
      'yourself, and then accept that line.',
  },
  placeholder: {
    finds: 'a value that was never filled in; the exit code is 2',
    reason:
      'lab checked the rest of the file with made-up values, so the result may not hold for your servers.',
    remedy: "Fill in the values, or use the file from a server; 'lab collect' copies it.",
    examples: [
      {
        file: 'nfs.res',
        wrong: ['on nfs1 { address {{ nfs1_address }}:7788; }'],
        right: ['on nfs1 { address 198.51.100.11:7788; }'],
      },
    ],
  },
  'not-read': {
    finds: 'files and commands that lab did not use',
    reason: 'The audit says nothing about these files and commands. The finding gives the reason for each.',
    exceptions:
      'Notes, backups and commands that never run are no part of the configuration, and need no action.',
  },
  'unused-accept': {
    finds: 'an entry of accept in lab.yaml that matches no finding',
    reason: 'The entry could hide a future finding.',
    remedy: 'Remove the entry.',
  },
  'taken-on-trust': {
    finds: 'something that the result depends on, and that the files cannot show',
    reason:
      'The files cannot show this, and the result of the audit depends on it. An example is the name by ' +
      'which a fence device knows a server.',
    remedy: 'Check it on the servers.',
    exceptions: 'It does not change the exit code.',
  },
  'stand-in': {
    finds: 'a part of the cluster that the twin replaces',
    reason: 'The twin may behave differently from your cluster in this part.',
    remedy: 'Keep it in mind when you read the results of the twin.',
    exceptions: 'It is no flaw of your cluster, and does not change the exit code.',
  },
  'no-twin': {
    finds: 'something prevents lab from building a twin',
    reason: 'No scenario can run on these files.',
    remedy:
      'Follow the hint in the finding. Or, if Vagrant or a playbook can build the cluster, test its real ' +
      "software with 'lab up ./Vagrantfile'; see docs/guides/own-vagrant.md.",
    exceptions: 'It is only a note, and the other findings still hold.',
  },
} satisfies Record<string, Entry>;
