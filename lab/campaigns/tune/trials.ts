import type { Scenario } from '../../scenario.ts';
import { withAssignments } from '../../stack/settings.ts';
import { startOf, type Measured, type Runs } from './runs.ts';
import type { Change, Subject } from './subject.ts';

/** A crash is tried after these shares of the interval between two heartbeats. */
export const crashMoments = [0, 1 / 3, 2 / 3] as const;

/** A smaller gain may be due to chance. */
export const leastGainSeconds = 0.3;

export interface TrialContext {
  subject: Subject;
  crash: Scenario;
  runs: Runs;
}

/** A cluster to try. It has the `changes`, and then gets the `timers`. */
export interface Candidate {
  changes: readonly Change[];
  timers: readonly Change[];
}

/** Measures a takeover. */
export async function trial(
  { subject, crash, runs }: TrialContext,
  { changes, timers }: Candidate,
  trialAt: number = crashMoments[0],
): Promise<Measured | undefined> {
  const { stack } = (await subject.variant(changes)).spec;
  // A running twin takes some timers as settings, which is quicker than a plan.
  const isLive = ({ set = [] }: Change): boolean =>
    set.every((each) => stack.live?.accepts(each.replace(/=.*/s, '')));
  const { spec, after } = startOf(
    await subject.variant([...changes, ...timers.filter((each) => !isLive(each))]),
  );
  const settings = withAssignments(
    spec,
    timers.filter(isLive).flatMap(({ set = [] }) => set),
  );
  const what = timers.at(-1)?.change ?? (changes.length === 0 ? 'no change' : 'the remedies and recipes');
  const title = `try ${what}${trialAt === crashMoments[0] ? '' : ' at another moment'}`;
  return await runs.measure({ title, spec: { ...spec, settings }, after, scenario: crash, trialAt });
}

/** Returns Infinity for a trial that was not made, or whose clients did not resume. */
export function stallOf(measured: Measured | undefined): number {
  const { broken, isOpen, stallSeconds } = measured?.outcome ?? {};
  return broken === null && isOpen === false ? (stallSeconds ?? Infinity) : Infinity;
}

/**
 * Returns how much shorter the stall of `next` is; -Infinity if its clients do not resume, and undefined if there
 * was no time for a trial. Clients notice the service only at their next retry, so a crash at a lucky moment can
 * hide a gain. If the first moment shows none, the worst of all moments decides.
 */
export async function gainOf(
  context: TrialContext,
  last: Candidate,
  next: Candidate,
): Promise<number | undefined> {
  const gainAt = async (moments: readonly number[]): Promise<number | undefined> => {
    const trialsOf = (candidate: Candidate) =>
      Promise.all(moments.map((moment) => trial(context, candidate, moment)));
    const [before, after] = await Promise.all([trialsOf(last), trialsOf(next)]);
    if ([...before, ...after].includes(undefined)) return undefined;
    const afterSeconds = Math.max(...after.map(stallOf));
    return afterSeconds === Infinity ? -Infinity : Math.max(...before.map(stallOf)) - afterSeconds;
  };
  const first = await gainAt(crashMoments.slice(0, 1));
  const isUnclear = first !== undefined && first > -Infinity && first < leastGainSeconds;
  return isUnclear ? await gainAt(crashMoments) : first;
}
