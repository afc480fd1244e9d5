import type { Setting, Settings } from '../../../lab/stack.ts';
import {
  mebibytesBetween,
  millisecondsBetween,
  onOffSetting,
  oneOf,
} from '../../../lab/stack/setting-values.ts';

/**
 * Settings that all clusters with DRBD share. A `note` parameter is appended to the setting's description.
 */

export const recommendedSetting: Setting = onOffSetting(
  'recommended',
  'Whether settings default to the values that experts recommend, instead of the values in the article. Compare ' +
    'both with lab sweep --set recommended=off,on. The period edition ignores it.',
);

export const protocolSetting: Setting = {
  name: 'drbd.protocol',
  description:
    'When a write is complete. A: on the local disk. B: also in the memory of the other server. C: also on its disk.',
  defaults: { current: 'C' },
  schema: oneOf('A', 'B', 'C'),
};

export function sizeSetting(articleDiskMib: number, note = ''): Setting {
  return {
    name: 'drbd.size',
    description:
      `Size of the replicated disk, e.g. 512M or 1G. A small disk is quick to compare after each run. ${note}`.trimEnd(),
    unit: 'MiB',
    defaults: { period: articleDiskMib, current: 64 },
    schema: mebibytesBetween(32, 32_768),
  };
}

export function resyncRateSetting(mibPerSecond: number): Setting {
  return {
    name: 'drbd.resyncRate',
    description: 'Bandwidth of a resync, e.g. 10M.',
    unit: 'MiB/s',
    defaults: { current: mibPerSecond },
    schema: mebibytesBetween(1, 4096),
  };
}

export function drbdSettings(
  defaults: { articleDiskMib: number; resyncMib: number },
  sizeNote = '',
): Setting[] {
  return [
    protocolSetting,
    sizeSetting(defaults.articleDiskMib, sizeNote),
    resyncRateSetting(defaults.resyncMib),
  ];
}

export const writeIntervalSetting: Setting = {
  name: 'probe.intervalMs',
  description: 'Time between two writes of each client during a scenario.',
  unit: 'ms',
  defaults: { current: 100 },
  schema: millisecondsBetween(10, 60_000),
};

/** Returns the prefix of a message about conflicting settings. The caller appends the reason. */
export function contradiction(values: Settings, a: string, b: string): string {
  return `${a}=${String(values[a])} does not work with ${b}=${String(values[b])}: `;
}
