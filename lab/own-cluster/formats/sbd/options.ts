import { wholeSecondsBetween } from '../../../stack/setting-values.ts';
import type { Configuration } from '../../cluster.ts';
import { defaultWatchdogSeconds, sbdOf } from '../../fencing.ts';
import { secondsOf, type Option } from '../../source.ts';
import { knownTunable, withDefault, type Tunable } from '../tunable.ts';

interface Timer {
  setting: string;
  description: string;
  /** Its name in the file of SBD, or in the header of the disk. */
  name: string;
  fallbackSeconds: number;
}

export function sbdTunables(configuration: Configuration): Tunable[] {
  const sbd = sbdOf(configuration);
  if (sbd === undefined) return [];
  const hasDisks = sbd.disks.length > 0;
  const watchdog = tunableOf(sbd.watchdog, {
    setting: 'sbd.watchdogTimeout',
    description: 'A server resets itself if SBD does not feed the watchdog for this long.',
    name: hasDisks ? 'watchdog' : 'SBD_WATCHDOG_TIMEOUT',
    fallbackSeconds: defaultWatchdogSeconds,
  });
  const msgwait = tunableOf(sbd.msgwait, {
    setting: 'sbd.msgwait',
    description: 'After this time, a server counts as fenced; it should be twice the watchdog timeout.',
    name: 'msgwait',
    fallbackSeconds: 2 * Number(sbd.watchdog?.value ?? defaultWatchdogSeconds),
  });
  return hasDisks ? [watchdog, msgwait] : [watchdog];
}

function tunableOf(option: Option | undefined, timer: Timer): Tunable {
  const { setting, description, name, fallbackSeconds } = timer;
  const described = { name: setting, description, unit: 's', schema: wholeSecondsBetween(1, 3600) };
  const seconds = secondsOf(option?.value ?? String(fallbackSeconds));
  return knownTunable(withDefault(described, seconds), option, (value) => [
    { kind: 'sbd', setting, name, value },
  ]);
}
