import { numberSetting } from '../../lab/stack/settings.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import {
  autoFailbackSetting,
  brokenTimes,
  contradiction,
  deadtimeSetting,
  initdeadSetting,
  keepaliveSetting,
  probeIntervalSetting,
  protocolSetting,
  recommendedSetting,
  resyncRateSetting,
  sizeSetting,
  warntimeSetting,
} from '../parts/cluster/cluster-settings.ts';
import { brokenMedia, mediaSetting } from '../parts/heartbeat/heartbeat-media.ts';
import { fileSystemOptions, secondsBetween } from '../parts/guest/setting-values.ts';
import { layout } from './layout.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { brokenSafeguards, safeguardSettings } from '../parts/heartbeat/safeguards.ts';

/** A client has 1024 file descriptors. */
const requestsUnderWay = 500;

export const settings: readonly Setting[] = [
  keepaliveSetting(2),
  warntimeSetting(10),
  deadtimeSetting(60),
  initdeadSetting(80),
  autoFailbackSetting(false),
  mediaSetting(
    'Connections that heartbeat uses. eth: the crossover cable. eth+serial: the LAN and a serial line, as in the second ha.cf of ' +
      'the article. DRBD always uses the crossover cable.',
  ),
  protocolSetting,
  sizeSetting(2894, 'The period edition ignores it and replicates /dev/hda5.'),
  resyncRateSetting(100),
  {
    name: 'filesystem.options',
    description:
      'Mount options of the replicated file system (mount(8)). The article has none. Apache does not sync uploads, so ' +
      'without sync a confirmed upload can be lost.',
    defaults: { period: '', current: 'sync' },
    schema: fileSystemOptions,
  },
  {
    name: 'http.timeoutSeconds',
    description:
      'How long a client waits for a response, including the connection, before it gives up a request.',
    unit: 's',
    defaults: { period: 5, current: 5 },
    schema: secondsBetween(0.5, 60),
  },
  {
    ...probeIntervalSetting,
    description: `${probeIntervalSetting.description} Without hardware virtualisation, a server handles about 20 synced uploads per second.`,
    defaults: { period: 100, current: 200 },
  },
  systemSetting,
  ...safeguardSettings,
  recommendedSetting,
];

/** Rules between settings. */
export function validate(values: Settings): string[] {
  const underWay =
    (1000 * numberSetting(values, 'http.timeoutSeconds')) / numberSetting(values, 'probe.intervalMs');
  return [
    ...brokenTimes(values),
    ...brokenSafeguards(values),
    ...brokenMedia(values, layout.baud),
    ...(underWay > requestsUnderWay
      ? [
          contradiction(values, 'http.timeoutSeconds', 'probe.intervalMs') +
            `a client would have more than ${requestsUnderWay} open requests`,
        ]
      : []),
  ];
}
