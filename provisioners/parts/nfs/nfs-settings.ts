import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { both, wholeSecondsBetween } from '../guest/setting-values.ts';

/** Times for which a server keeps the state of NFSv4 clients. `note` is an addition to the descriptions. */
export const nfsTimeSettings = (note = ''): Setting[] => [
  {
    name: 'nfs.leaseTime',
    description: `How long the server keeps the state of an NFSv4 client that is silent. The default is that of the kernel${note}.`,
    unit: 's',
    defaults: both(90),
    schema: wholeSecondsBetween(10, 3600),
  },
  {
    name: 'nfs.graceTime',
    description:
      'How long clients may reclaim their locks after the NFS server starts. During this time, new locks and new NFSv4 ' +
      `opens are refused. It ends early when all clients have reclaimed. The default is that of the kernel${note}.`,
    unit: 's',
    defaults: both(90),
    schema: wholeSecondsBetween(10, 3600),
  },
];

/** Returns the rules between them that are broken. */
export function brokenNfsTimes(values: Settings): string[] {
  return numberSetting(values, 'nfs.graceTime') < numberSetting(values, 'nfs.leaseTime')
    ? [
        contradiction(values, 'nfs.graceTime', 'nfs.leaseTime') +
          'graceTime must be at least leaseTime, or clients may notice the restart too late to reclaim their locks',
      ]
    : [];
}
