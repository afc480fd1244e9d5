import type { Settings } from '../../stack.ts';
import type { Timer } from '../delay.ts';

/** Returns `advert_int`, whose default is a second (keepalived.conf(5)). */
export const advertSecondsOf = (settings: Settings): number => Number(settings['advert_int'] ?? 1);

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
