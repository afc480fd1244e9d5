import type { Settings } from '../../stack.ts';
import type { Timer } from '../delay.ts';
import { wakingMs } from '../pause-limit.ts';

/** Returns `advert_int`, whose default is a second (keepalived.conf(5)). */
export const advertSecondsOf = (settings: Settings): number => Number(settings['advert_int'] ?? 1);

/** `down_timer_adverts` can change the three advertisements of the protocol. */
export const defaultMissedAdverts = 3;

const missedAdvertsOf = (settings: Settings): number =>
  Number(settings['down_timer_adverts'] ?? defaultMissedAdverts);

/**
 * Returns the longest time for which a backup waits for a silent master. Its skew is less than a second with
 * VRRP 2, and less than one interval with VRRP 3.
 */
export function masterDownMsOf(settings: Settings): number {
  const interval = advertSecondsOf(settings);
  return 1000 * (missedAdvertsOf(settings) * interval + Math.max(1, interval));
}

/**
 * Returns the longest pause of a server that causes no takeover. A paused master's last advertisement may be a
 * whole interval old. A paused backup, whose timer keeps running, must not miss the last one that it waits for,
 * which comes to the same.
 */
export function survivedPauseMs(settings: Settings): number {
  return 1000 * (missedAdvertsOf(settings) - 1) * advertSecondsOf(settings) - wakingMs;
}

/** The backup takes over after three intervals plus a skew of less than one interval (RFC 5798, 6.1). */
export function detectionTimer(settings: Settings): Timer {
  const interval = advertSecondsOf(settings);
  const missed = missedAdvertsOf(settings);
  const count = missed === defaultMissedAdverts ? 'three' : `down_timer_adverts=${missed}`;
  return {
    name: 'advertisements',
    phase: 'detect',
    leastSeconds: (missed - 1) * interval,
    mostSeconds: (missed + 1) * interval,
    from: `advert_int=${interval}: the standby takes over after ${count} missed advertisements plus a delay based on its priority`,
  };
}
