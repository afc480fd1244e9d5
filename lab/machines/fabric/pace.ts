import { hostClock } from '../../util/time/lab-clock.ts';
import type { NetworkEvent } from './network-event.ts';

const everyMs = 100;
/** A timer that is later than this is reported at once, because frames were delayed just as long. */
const lateMs = 250;
const reportEveryMs = 10_000;

/**
 * Measures how late the fabric's timers fire. Reports the number of wake-ups and the worst delay every ten
 * seconds, and after each wake-up that is more than 250 ms late.
 * @returns a function that ends the measurement
 */
export function watchPace(report: (networkEvent: NetworkEvent) => void): () => void {
  let dueMs = hostClock.nowMs() + everyMs;
  let reportedMs = hostClock.nowMs();
  let wakes = 0;
  let worstLateMs = 0;
  const wake = (): void => {
    const nowMs = hostClock.nowMs();
    const late = Math.max(0, nowMs - dueMs);
    wakes += 1;
    worstLateMs = Math.max(worstLateMs, late);
    if (late > lateMs || nowMs - reportedMs >= reportEveryMs) {
      report({ kind: 'pace', atMs: nowMs, everyMs, wakes, worstLateMs });
      reportedMs = nowMs;
      wakes = 0;
      worstLateMs = 0;
    }
    dueMs = nowMs + everyMs;
    timer = setTimeout(wake, everyMs);
  };
  let timer = setTimeout(wake, everyMs);
  return () => {
    clearTimeout(timer);
  };
}
