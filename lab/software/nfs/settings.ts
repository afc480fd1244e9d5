import type { Setting } from '../../stack.ts';
import { wholeSeconds } from '../../stack/setting-values.ts';

const timeDescriptions = {
  'nfs.leaseTime': 'How long the server keeps the state of a silent NFSv4 client.',
  'nfs.graceTime':
    'How long clients may reclaim their locks after the NFS server starts. During this time, new locks and new NFSv4 ' +
    'opens are refused. It ends early when all clients have reclaimed.',
};

/**
 * Returns the settings for the NFSv4 lease time and grace period. `note` is appended to their descriptions.
 */
export const nfsTimeSettings = (note = ''): Setting[] =>
  Object.entries(timeDescriptions).map(([name, description]) => ({
    name,
    description: `${description} The default is the same as in the kernel${note}.`,
    ...wholeSeconds({ current: 90 }, { min: 10, max: 3600 }),
  }));
