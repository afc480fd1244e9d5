import { sum } from '../../results/figures.ts';
import type { Prediction } from '../../results/record.ts';
import type { Settings, Stack } from '../../stack.ts';
import { mainWorkload } from '../../stack/lookups.ts';
import type { Timing } from '../../stack/timing.ts';
import { thousandths } from '../../util/statistics.ts';
import type { OpenedWindow } from '../stage/stage-windows.ts';

/** Returns the shortest stall that the timers allow. It can begin one write interval after the fault. */
export function predictWindow(window: OpenedWindow, stack: Stack, settings: Settings): Prediction {
  const timers = timingOf(window, stack, settings).timers.filter(({ leastSeconds }) => leastSeconds > 0);
  const seconds = sum(timers.map(({ leastSeconds }) => leastSeconds));
  return {
    floorSeconds: thousandths(Math.max(0, seconds - mainWorkload(stack, settings).intervalMs / 1000)),
    terms: timers.map(({ name, leastSeconds, from }) => ({ name, seconds: thousandths(leastSeconds), from })),
    expectedSeconds: null,
    band: null,
    records: 0,
    basis: 'the timers',
  };
}

/**
 * Returns the timers that govern a window: those of a takeover, or the length of the fault itself if the
 * service stays.
 */
export function timingOf(window: OpenedWindow, stack: Stack, settings: Settings): Timing {
  if (window.cause !== 'none') {
    const timing = stack.timing(window.takeover, settings);
    const timersFromZero = timing.timers.map((timer) => ({ ...timer, leastSeconds: 0 }));
    // If the old server keeps serving while its peer declares it dead (`servesOn`), the timers may add
    // nothing to the stall.
    return window.servesOn === true ? { ...timing, timers: timersFromZero } : timing;
  }
  const { outageMs = 0, minOutageMs = outageMs, outageEnds } = window;
  // No timer governs the length of a boot or a restart.
  const isTimed = outageEnds !== 'service-started' && outageEnds !== 'service-restarted';
  const outage = {
    name: 'outage',
    leastSeconds: minOutageMs / 1000,
    mostSeconds: outageMs / 1000,
    from: 'the fault itself',
  };
  return {
    timers: window.outageMs !== undefined && isTimed ? [outage] : [],
    clients: { mostSeconds: (outageSeconds) => outageSeconds + 5 },
  };
}
