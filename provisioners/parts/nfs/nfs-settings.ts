import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { contradiction } from '../cluster/cluster-settings.ts';
import { oneOf, optionWords } from '../../../lab/stack/setting-values.ts';
import { nfsTimeSettings } from '../../../lab/software/nfs/settings.ts';

// package.json exports this file, and stacks of users may import these names from it.
export { nfsTimeSettings };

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
