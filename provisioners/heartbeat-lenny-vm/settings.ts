import type { Setting, Settings } from '../../lab/stack.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import {
  writeIntervalSetting,
  protocolSetting,
  recommendedSetting,
  resyncRateSetting,
  sizeSetting,
} from '../parts/cluster/cluster-settings.ts';
import { allEditions, flag, mebibytesBetween, wholeSeconds } from '../../lab/stack/setting-values.ts';
import { systemSetting } from '../parts/guest/system.ts';
import { addedMediaSetting } from '../parts/heartbeat/heartbeat-media.ts';
import { safeguardSettings } from '../parts/heartbeat/safeguards.ts';
import { autoFailbackSetting, heartbeatProblems, timeSettings } from '../parts/heartbeat/settings.ts';
import { httpTimeoutProblems, httpTimeoutSetting } from '../parts/web/web-clients.ts';

/**
 * The space for the disk image of the virtual machine, plus the overhead of the file system that holds the
 * image.
 */
const smallestDeviceMib = 48;

const defaultNote =
  ' The article does not set it; the value is the default of heartbeat (init_config in heartbeat/config.c).';

/** Defaults of heartbeat 2, which the article uses. */
export const heartbeatDefaults = { keepalive: 1, warntime: 0, deadtime: 30, initdead: 30 } as const;

export const settings: readonly Setting[] = [
  ...timeSettings(heartbeatDefaults, defaultNote),
  autoFailbackSetting(true),
  {
    name: 'vm.autostart',
    description:
      'Whether heartbeat starts and stops the virtual machine. With off, as in the article, heartbeat only moves the ' +
      'disk: the virtual machine is started once by hand, and stays off after a failover. In the period edition it is ' +
      'always off.',
    defaults: { period: false, current: true },
    schema: flag,
  },
  {
    name: 'vm.memory',
    description: 'Memory of the virtual machine.',
    unit: 'MiB',
    defaults: allEditions(64),
    schema: mebibytesBetween(40, 192),
  },
  {
    name: 'vm.stopSeconds',
    description: 'How long the virtual machine may take to shut down before it is killed.',
    ...wholeSeconds(allEditions(30), { min: 1, max: 600 }),
  },
  protocolSetting,
  sizeSetting(20_480, 'The period edition ignores it and replicates /dev/sdb.'),
  {
    ...resyncRateSetting(10),
    description:
      'Bandwidth of a resync, e.g. 10M. 0 keeps the DRBD default of only 250 KiB/s, as the article does.',
    defaults: { period: 0, current: 10 },
    schema: mebibytesBetween(0, 4096),
  },
  httpTimeoutSetting,
  {
    ...writeIntervalSetting,
    description: `${writeIntervalSetting.description} The nested virtual machine cannot keep up with a much shorter interval.`,
    defaults: allEditions(250),
  },
  systemSetting,
  addedMediaSetting,
  ...safeguardSettings,
  recommendedSetting,
];

export function validate(values: Settings): string[] {
  const size = numberSetting(values, 'drbd.size');
  return [
    ...heartbeatProblems(values),
    ...httpTimeoutProblems(values),
    ...(size < smallestDeviceMib
      ? [`drbd.size=${size} is too small: the disk of the virtual machine needs ${smallestDeviceMib} MiB`]
      : []),
  ];
}
