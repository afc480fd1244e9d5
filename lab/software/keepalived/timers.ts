import type { Settings } from '../../stack.ts';
import type { Timer } from '../delay.ts';

/** Returns `advert_int`, whose default is a second (keepalived.conf(5)). */
export const advertSecondsOf = (settings: Settings): number => Number(settings['advert_int'] ?? 1);

/** `down_timer_adverts` can change the three advertisements of the protocol. */
export const defaultMissedAdverts = 3;

/**
 * Returns the longest time for which a backup waits for a silent master. Its skew is less than a second with
 * VRRP 2, and less than one interval with VRRP 3.
 */
export function masterDownMsOf(settings: Settings): number {
  const interval = advertSecondsOf(settings);
  const missed = Number(settings['down_timer_adverts'] ?? defaultMissedAdverts);
  return 1000 * (missed * interval + Math.max(1, interval));
}

/** The backup takes over after three intervals plus a skew of less than one interval (RFC 5798, 6.1). */
export function detectionTimer(settings: Settings): Timer {
  const interval = advertSecondsOf(settings);
  return {
    name: 'advertisements',
    phase: 'detect',
    leastSeconds: 2 * interval,
    likelySeconds: 3 * interval,
    mostSeconds: 4 * interval,
    from: `advert_int=${interval}: the standby takes over after three missed advertisements plus a delay based on its priority`,
  };
}
