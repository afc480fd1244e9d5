import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { oneOf, optionWords, wholeSeconds } from '../../../lab/stack/setting-values.ts';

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

export function nfsTimerProblems(values: Settings): string[] {
  return numberSetting(values, 'nfs.graceTime') < numberSetting(values, 'nfs.leaseTime')
    ? [
        contradiction(values, 'nfs.graceTime', 'nfs.leaseTime') +
          'graceTime must be at least leaseTime, or clients may notice the restart too late to reclaim their locks',
      ]
    : [];
}

const mountOptions = optionWords(
  'must be mount options of nfs(5), separated by commas, e.g. hard,proto=tcp',
).refine(
  (text) =>
    !text.split(',').some((word) => /^(?:vers|nfsvers|minorversion|v[234](?:\.\d)?)(?:=|$)/.test(word)),
  'use the setting nfs.version for the protocol version',
);

export function mountOptionsSetting(description: string, current: string, period = current): Setting {
  return {
    name: 'nfs.mountOptions',
    description: `${description} With soft or softerr, an operation fails if the server does not respond within timeo × (retrans + 1).`,
    defaults: { period, current },
    schema: mountOptions,
  };
}

export function nfsVersionSetting(description: string): Setting {
  return { name: 'nfs.version', description, defaults: { current: '3' }, schema: oneOf('3', '4.1', '4.2') };
}
