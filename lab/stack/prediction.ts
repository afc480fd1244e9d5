import type { Prediction } from '../results/record.ts';
import { median, thousandths } from '../util/statistics.ts';
import { sum } from '../results/figures.ts';

/** What the settings predict about a stall. */
export interface Timing {
  /** The parts of the stall that timers cause on any host. Each part has a range, and the timing of the fault decides its actual length. */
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
    mostSeconds: (awaySeconds: number) => number;
    /** Like `mostSeconds`, but without the timers that the cluster is set up to cut short, such as a grace period that ends early. */
    expectedSeconds?: (awaySeconds: number) => number;
    /** True if the clients' delay grows with the length of the outage (`awaySeconds`). */
    grows: boolean;
    from: string;
  };
  /** The settings that these figures account for. Earlier runs that differ only in these settings are used for the prediction. */
  settings: readonly string[];
}

/** A stall of an earlier run, split at the moment when the service was back. */
export interface EarlierStall {
  timing: Timing;
  awaySeconds: number;
  clientSeconds: number;
}

/**
 * Predicts a stall from timers and earlier runs, without using any measurement of the run itself. "Work" is the part of an outage that the
 * timers do not explain, such as starting the service.
 * - The floor is the sum of the shortest timers, minus one write interval, because a stall can begin that long after the fault.
 * - The expected stall is the sum of the likely timers, the median work of earlier runs, and the time that their clients added.
 * - The band runs from the shortest timers and work to the longest timers, work and client delay. The range of the work is widened by its
 * median / (number of runs + 1), because a few runs do not show the full range.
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
  const usual = median(work);
  const [leastWork, mostWork] = [Math.min(...work), Math.max(...work)];
  const widening = Math.abs(usual) / (earlier.length + 1);
  const away = Math.max(0, totalOf(timing, 'likelySeconds') + usual);
  const longestAway = Math.max(0, most + mostWork + widening);
  const client = Math.min(clients.mostSeconds(away), clientSecondsOf(timing, earlier, away));
  const fromSeconds = least + leastWork - widening - intervalMs / 1000;
  // If an earlier stall was shorter than the floor, the timers did not block its clients, and the floor does not limit the band.
  const doesFloorApply = earlier.every(
    (each) =>
      each.awaySeconds + each.clientSeconds >= totalOf(each.timing, 'leastSeconds') - intervalMs / 1000,
  );
  return {
    floorSeconds,
    expectedSeconds: thousandths(away + client),
    band: {
      fromSeconds: thousandths(Math.max(doesFloorApply ? floorSeconds : 0, fromSeconds)),
      toSeconds: thousandths(longestAway + clients.mostSeconds(longestAway)),
    },
    terms: [
      ...timers.map(({ name, likelySeconds, from }) => ({ name, seconds: thousandths(likelySeconds), from })),
      {
        name: 'beside the timers',
        seconds: thousandths(usual),
        from: `the median outage of earlier runs, minus their timers (${leastWork.toFixed(1)} to ${mostWork.toFixed(1)} s)`,
      },
      { name: 'clients', seconds: thousandths(client), from: clients.from },
    ].filter((term) => term.seconds !== 0),
    records: earlier.length,
    basis,
  };
}

function clientSecondsOf({ clients }: Timing, earlier: readonly EarlierStall[], away: number): number {
  if (!clients.grows) return median(earlier.map((each) => each.clientSeconds));
  return away * median(earlier.map((each) => each.clientSeconds / Math.max(0.001, each.awaySeconds)));
}

function totalOf({ timers }: Timing, bound: 'leastSeconds' | 'likelySeconds' | 'mostSeconds'): number {
  return sum(timers.map((timer) => timer[bound]));
}
