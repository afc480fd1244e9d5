import { sum } from '../../results/figures.ts';
import { counted } from '../../util/text/counted.ts';
import { formatDuration } from '../../util/time/duration.ts';
import type { Estimate } from '../scheduler/next-step.ts';

interface Run {
  trialAt?: number | undefined;
}

/** Estimates the time of a tuning, and learns the pace of this host from the runs that have ended. */
export interface TimeLeft {
  estimateOf: (run: Run) => Estimate;
  /** Notes the runs that will be asked for later: a list for each cluster that is yet to be built or changed. */
  setUpcoming(...clusters: (readonly Run[])[]): void;
  setWaiting(runs: readonly (Run & { lab: string })[], ready: ReadonlySet<string>): void;
  during<T>(run: Run, builds: boolean, work: () => Promise<T>): Promise<T>;
  /** Trials that the search has not asked for yet come on top. */
  seconds(): number;
  /** E.g. `7 runs done, about 12 min left`. */
  text: () => string;
}

/** The usual times of a twin on two emulated cores. */
const usualSeconds = { trial: 45, run: 110, build: 140 };

export function estimateTimeLeft(jobs: number, nowMs = () => performance.now()): TimeLeft {
  const done: { usual: number; took: number }[] = [];
  const running = new Set<{ usual: number; startedMs: number }>();
  let upcoming = 0;
  let waiting = 0;
  const usualOf = ({ trialAt }: Run): number => usualSeconds[trialAt === undefined ? 'run' : 'trial'];
  const pace = (): number =>
    done.length === 0 ? 1 : sum(done.map(({ took }) => took)) / sum(done.map(({ usual }) => usual));
  const seconds = (): number => {
    const rests = [...running].map(({ usual, startedMs }) => pace() * usual - (nowMs() - startedMs) / 1000);
    return (pace() * (upcoming + waiting) + sum(rests.filter((rest) => rest > 0))) / jobs;
  };
  return {
    estimateOf: (run) => ({
      runSeconds: pace() * usualOf(run),
      provisionSeconds: pace() * usualSeconds.build,
    }),
    setUpcoming: (...clusters) => {
      const builds = clusters.filter((runs) => runs.length > 0).length;
      upcoming = builds * usualSeconds.build + sum(clusters.flat().map(usualOf));
    },
    setWaiting: (runs, ready) => {
      const unbuilt = new Set(runs.map(({ lab }) => lab).filter((lab) => !ready.has(lab)));
      waiting = sum(runs.map(usualOf)) + unbuilt.size * usualSeconds.build;
    },
    during: async (run, builds, work) => {
      const entry = { usual: usualOf(run) + (builds ? usualSeconds.build : 0), startedMs: nowMs() };
      waiting = Math.max(0, waiting - entry.usual);
      running.add(entry);
      const result = await work().finally(() => running.delete(entry));
      done.push({ usual: entry.usual, took: (nowMs() - entry.startedMs) / 1000 });
      return result;
    },
    seconds,
    text: () => {
      const left = seconds() < 1 ? '' : `, about ${formatDuration(seconds())} left`;
      return `${counted(done.length, 'run')} done${left}`;
    },
  };
}

/** Says so if the runs that are left will not fit into the limit of `--for`. */
export function whyTooShort(
  limitSeconds: number,
  elapsedSeconds: number,
  leftSeconds: number,
): string | undefined {
  const neededSeconds = elapsedSeconds + leftSeconds;
  if (neededSeconds <= limitSeconds) return undefined;
  return (
    `--for ${formatDuration(limitSeconds)} is too short: this host needs about ${formatDuration(neededSeconds)} or more; ` +
    'lab will end with what it has, and the same command continues'
  );
}
