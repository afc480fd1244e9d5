import type { Prediction } from '../results/record.ts';
import { median, thousandths } from '../util/statistics.ts';
import { sum } from '../results/figures.ts';

/** The parts of a stall that can be calculated from the settings. */
export interface Timing {
  /**
   * The timers that add to the stall on any host. Each has a range, because its length depends on when the
   * fault happens.
   */
  timers: readonly {
    name: string;
    leastSeconds: number;
    likelySeconds: number;
    mostSeconds: number;
    /** Names the settings or facts that determine this timer. */
    from: string;
  }[];
  /** The longest time that clients need to return once the service is back. */
  clients: {
    mostSeconds: (outageSeconds: number) => number;
    /**
     * The longest time to expect if features such as portblock, or an early end of the grace period, work.
     */
    expectedSeconds?: (outageSeconds: number) => number;
    /** True if the clients' delay grows with the length of the outage. */
    grows: boolean;
    from: string;
  };
  /**
   * Earlier runs may differ in these settings, because each run's own timers are subtracted from its outage.
   */
  settings: readonly string[];
}

/**
 * A stall of an earlier run: how long the service was down (`awaySeconds`), and how long the clients then
 * took to resume.
 */
export interface EarlierStall {
  timing: Timing;
  awaySeconds: number;
  clientSeconds: number;
}

/**
 * Predicts a stall from timers and earlier runs, without using any measurement of the run itself. "Work" is
 * the part of an outage that the timers do not explain, such as starting the service.
 * - The floor is the sum of the shortest timers, minus one write interval, because a stall can begin that
 *   long after the fault.
 * - The expected stall is the sum of the likely timers, the median work of earlier runs, and the time that
 *   their clients added.
 * - The band runs from the shortest timers and work to the longest timers, work and client delay. The range
 *   of the work is widened by its median / (number of runs + 1), because a few runs do not show the full
 *   range.
 * @param basis describes the earlier runs
 */
export function predict(
  timing: Timing,
  earlier: readonly EarlierStall[],
  { intervalMs, basis }: { intervalMs: number; basis: string },
): Prediction {
  const { timers, clients } = timing;
  const least = totalOf(timing, 'leastSeconds');
  const most = totalOf(timing, 'mostSeconds');
  const floorSeconds = thousandths(Math.max(0, least - intervalMs / 1000));
  if (earlier.length === 0)
    return {
      floorSeconds,
      expectedSeconds: null,
      band: null,
      terms: timers
        .filter((timer) => timer.leastSeconds > 0)
        .map(({ name, leastSeconds, from }) => ({ name, seconds: thousandths(leastSeconds), from })),
      records: 0,
      basis,
    };
  const work = earlier.map(({ awaySeconds, timing: own }) => awaySeconds - totalOf(own, 'likelySeconds'));
  const medianWork = median(work);
  const leastWork = Math.min(...work);
  const mostWork = Math.max(...work);
  const margin = Math.abs(medianWork) / (earlier.length + 1);
  const outage = Math.max(0, totalOf(timing, 'likelySeconds') + medianWork);
  const longestOutage = Math.max(0, most + mostWork + margin);
  const client = Math.min(clients.mostSeconds(outage), clientSecondsOf(timing, earlier, outage));
  const fromSeconds = least + leastWork - margin - intervalMs / 1000;
  // If an earlier stall was shorter than its floor, the timers do not always block the clients, so let the
  // band go lower.
  const doesFloorApply = earlier.every(
    (each) =>
      each.awaySeconds + each.clientSeconds >= totalOf(each.timing, 'leastSeconds') - intervalMs / 1000,
  );
  return {
    floorSeconds,
    expectedSeconds: thousandths(outage + client),
    band: {
      fromSeconds: thousandths(Math.max(doesFloorApply ? floorSeconds : 0, fromSeconds)),
      toSeconds: thousandths(longestOutage + clients.mostSeconds(longestOutage)),
    },
    terms: [
      ...timers.map(({ name, likelySeconds, from }) => ({ name, seconds: thousandths(likelySeconds), from })),
      {
        name: 'other downtime',
        seconds: thousandths(medianWork),
        from: `the median outage of earlier runs, minus their timers (${leastWork.toFixed(1)} to ${mostWork.toFixed(1)} s)`,
      },
      { name: 'clients', seconds: thousandths(client), from: clients.from },
    ].filter((term) => term.seconds !== 0),
    records: earlier.length,
    basis,
  };
}

function clientSecondsOf({ clients }: Timing, earlier: readonly EarlierStall[], outage: number): number {
  if (!clients.grows) return median(earlier.map((each) => each.clientSeconds));
  return outage * median(earlier.map((each) => each.clientSeconds / Math.max(0.001, each.awaySeconds)));
}

function totalOf({ timers }: Timing, bound: 'leastSeconds' | 'likelySeconds' | 'mostSeconds'): number {
  return sum(timers.map((timer) => timer[bound]));
}
