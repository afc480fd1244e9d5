import type { Setting, Settings } from '../../lab/stack.ts';
import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import { writeIntervalSetting, recommendedSetting, drbdSettings } from '../parts/cluster/cluster-settings.ts';
import { allEditions, zeroOrMillisecondsBetween } from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { mediaSetting } from '../parts/heartbeat/heartbeat-media.ts';
import { heartbeatSettings } from '../parts/heartbeat/nfs-howto.ts';
import { safeSettings, safeguardSettings } from '../parts/heartbeat/safeguards.ts';
import { heartbeatProblems } from '../parts/heartbeat/settings.ts';
import { mountOptionProblems } from '../parts/nfs/nfs-options.ts';
import {
  nfsTimerProblems,
  nfsTimeSettings,
  mountOptionsSetting,
  nfsVersionSetting,
} from '../parts/nfs/nfs-settings.ts';

export const settings: readonly Setting[] = [
  ...heartbeatSettings,
  mediaSetting(
    'Connections that heartbeat uses. eth: the LAN, as in the article. eth+serial: also a serial line, so that a failure of the ' +
      'LAN does not cause a split brain.',
  ),
  ...safeguardSettings,
  ...drbdSettings(
    { articleDiskMib: 26_624, resyncMib: 10 },
    'The period edition ignores it and replicates the 26 GB partition of the article.',
  ),
  nfsVersionSetting(
    'NFS version that the clients mount with. The period edition uses the default of the client, as the article does.',
  ),
  mountOptionsSetting(
    'Options with which the clients mount the export (nfs(5)), without the version. The article has none.',
    'hard,proto=tcp',
    '',
  ),
  ...nfsTimeSettings('; the period edition cannot change it'),
  {
    ...writeIntervalSetting,
    description:
      `${writeIntervalSetting.description} 0 means 200 ms with NFSv3 and 250 ms with NFSv4, which a client without hardware ` +
      'virtualisation can keep up with.',
    defaults: allEditions(0),
    schema: zeroOrMillisecondsBetween(10, 60_000),
  },
  systemSetting,
  recommendedSetting,
];

/**
 * Turns on heartbeat's safeguards, and shortens the NFS lease and grace times so that clients wait less for
 * their locks.
 */
export const recommended: Settings = {
  ...safeSettings,
  'nfs.leaseTime': 30,
  'nfs.graceTime': 30,
};

export function writeIntervalMs(values: Settings): number {
  const given = numberSetting(values, 'probe.intervalMs');
  if (given > 0) return given;
  return textSetting(values, 'nfs.version') === '3' ? 200 : 250;
}

export function validate(values: Settings): string[] {
  return [
    ...heartbeatProblems(values),
    ...mountOptionProblems(textSetting(values, 'nfs.mountOptions'), textSetting(values, 'nfs.version')),
    ...nfsTimerProblems(values),
  ];
}
