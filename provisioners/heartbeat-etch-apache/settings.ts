import type { Setting, Settings } from '../../lab/stack.ts';
import { writeIntervalSetting, recommendedSetting, drbdSettings } from '../parts/cluster/cluster-settings.ts';
import { fileSystemOptions } from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { mediaSetting } from '../parts/heartbeat/heartbeat-media.ts';
import { safeguardSettings } from '../parts/heartbeat/safeguards.ts';
import { autoFailbackSetting, heartbeatProblems, timeSettings } from '../parts/heartbeat/settings.ts';
import { httpTimeoutProblems, httpTimeoutSetting } from '../parts/web/web-clients.ts';
import { layout } from './layout.ts';

export const settings: readonly Setting[] = [
  ...timeSettings({ keepalive: 2, warntime: 10, deadtime: 60, initdead: 80 }),
  autoFailbackSetting(false),
  mediaSetting(
    'Connections that heartbeat uses. eth: the crossover cable. eth+serial: the LAN and a serial line, as in the second ha.cf of ' +
      'the article. DRBD always uses the crossover cable.',
  ),
  ...drbdSettings(
    { articleDiskMib: 2894, resyncMib: 100 },
    'The period edition ignores it and replicates /dev/hda5.',
  ),
  {
    name: 'filesystem.options',
    description:
      'Mount options of the replicated file system (mount(8)). The article has none. Apache does not sync uploads, so ' +
      'without sync a confirmed upload can be lost.',
    defaults: { period: '', current: 'sync' },
    schema: fileSystemOptions,
  },
  httpTimeoutSetting,
  {
    ...writeIntervalSetting,
    description: `${writeIntervalSetting.description} Without hardware virtualisation, a server handles about 20 synced uploads per second.`,
    defaults: { period: 100, current: 200 },
  },
  systemSetting,
  ...safeguardSettings,
  recommendedSetting,
];

export function validate(values: Settings): string[] {
  return [...heartbeatProblems(values, layout.baud), ...httpTimeoutProblems(values)];
}
