import { hostClock } from '../../util/lab-clock.ts';
import type { NetworkEvent } from './network-event.ts';

const everyMs = 100;
/** A frame that came meanwhile was as late as this. */
const lateMs = 250;
const tellEveryMs = 10_000;

/**
 * Wakes up again and again, and reports every ten seconds, and whenever a wake was late, how often it woke since the last report
 * and by how much the latest of these wakes was late.
 * @returns a function that ends it
 */
export function watchPace(report: (networkEvent: NetworkEvent) => void): () => void {
  let dueMs = hostClock.nowMs() + everyMs;
  let toldMs = hostClock.nowMs();
  let wakes = 0;
  let worstLateMs = 0;
  const wake = (): void => {
    const nowMs = hostClock.nowMs();
    const late = Math.max(0, nowMs - dueMs);
    wakes += 1;
    worstLateMs = Math.max(worstLateMs, late);
    if (late > lateMs || nowMs - toldMs >= tellEveryMs) {
      report({ kind: 'pace', atMs: nowMs, everyMs, wakes, worstLateMs });
      toldMs = nowMs;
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
