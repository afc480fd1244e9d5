import type { Settings } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { Timer } from '../delay.ts';

/** A signed heartbeat has about 200 bytes, and each byte takes ten bits on the serial line. */
const heartbeatBits = 200 * 10;

export function transitSeconds(baud: number): number {
  return heartbeatBits / baud;
}

export function detectionTimer(settings: Settings): Timer {
  const deadtime = numberSetting(settings, 'deadtime');
  const keepalive = numberSetting(settings, 'keepalive');
  return {
    name: 'detection',
    phase: 'detect',
    leastSeconds: Math.max(0, deadtime - keepalive),
    likelySeconds: deadtime - keepalive / 2,
    // heartbeat can react a little after this timer has expired. Predictions learn that delay from earlier
    // runs.
    mostSeconds: deadtime,
    from: `deadtime=${deadtime} counts from the last heartbeat, which was sent up to keepalive=${keepalive} before the fault`,
    // The terms that this timer adds to the budget.
    allowed: [
      { name: 'detection', seconds: deadtime, from: `deadtime=${deadtime}` },
      {
        name: 'granularity of detection',
        seconds: keepalive,
        from: `keepalive=${keepalive}: a margin of one interval, because heartbeat can notice the timeout late`,
      },
    ],
  };
}
