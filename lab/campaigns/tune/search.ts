import type { Goal } from '../../results/tuning.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import type { Scenario } from '../../scenario.ts';
import { withAssignments } from '../../stack/settings.ts';
import { changesAfter } from './candidates.ts';
import { detectionFor } from './detection.ts';
import type { Measured, Runs } from './runs.ts';
import type { Change, Subject } from './subject.ts';

export interface SearchContext {
  subject: Subject;
  original: LabSpec;
  goal: Goal;
  crash: Scenario;
  runs: Runs;
}

export interface Choice {
  changes: Change[];
  /** What each change gained in the trials. */
  gains: Map<Change, number>;
  /** Changes that the goal did not seem to need. */
  spare: Change[];
  dropped: { change: Change; why: string }[];
}

/** A smaller gain may be due to chance. */
export const leastGainSeconds = 0.3;
/** The work of a takeover varies by this much from one run to the next. */
const jitterSeconds = 0.5;
const noGain = 'it did not shorten the stall';

/**
 * Chooses the changes. The remedies and recipes are tried first. The phases of that trial show which timers are
 * worth changing, and their values are calculated; further trials only confirm them.
 */
export async function search(context: SearchContext): Promise<Choice> {
  const { subject, goal, original } = context;
  const detection =
    goal.rideOutSeconds === null ? undefined : detectionFor(original, goal.rideOutSeconds, subject);
  const choice: Choice = { changes: [...subject.changes], gains: new Map(), spare: [], dropped: [] };
  if (detection?.purpose === 'pause') choice.changes.push(detection);

  const unchanged = trial(context, []);
  const first = await workingTrial(context, choice);
  if (first === undefined) return choice;
  const recipes = choice.changes.filter(({ purpose }) => purpose === 'stall');
  const timers = [
    ...changesAfter(first.record, goal),
    ...(detection?.purpose === 'stall' ? [detection] : []),
  ];
  const lastSeconds = await addTimers(context, choice, timers, stallOf(first));
  await weighRecipes(context, choice, recipes, stallOf(await unchanged) - stallOf(first), lastSeconds);
  return choice;
}

export function drop(choice: Choice, change: Change, why: string): void {
  choice.changes = choice.changes.filter((each) => each !== change);
  choice.dropped.push({ change, why });
}

/** Drops the recipes if the cluster does not take over with them. The proof will judge the remedies. */
async function workingTrial(context: SearchContext, choice: Choice): Promise<Measured | undefined> {
  const measured = await trial(context, choice.changes);
  if (measured === undefined || stallOf(measured) < Infinity) return measured;
  const recipes = choice.changes.filter(({ purpose }) => purpose === 'stall');
  if (recipes.length === 0) return undefined;
  for (const recipe of recipes) drop(choice, recipe, `its trial failed: ${problemOf(measured)}`);
  return await workingTrial(context, choice);
}

/**
 * Tries the first timer, then the first two, and so on, because clients notice the service only at their next
 * retry: one change may gain nothing until another follows. Returns the stall with those that it keeps.
 */
async function addTimers(
  context: SearchContext,
  choice: Choice,
  timers: readonly Change[],
  firstSeconds: number,
): Promise<number> {
  const base = [...choice.changes];
  const stallWith = async (some: readonly Change[]): Promise<number> =>
    stallOf(await trial(context, base, some));
  let kept: Change[] = [];
  let seconds = firstSeconds;
  let idle: Change[] = [];
  for (const [n, timer] of timers.entries()) {
    if (meetsGoal(context, seconds)) {
      choice.spare = timers.slice(n);
      break;
    }
    const together = await stallWith([...kept, ...idle, timer]);
    if (!(seconds - together >= leastGainSeconds)) {
      if (together === Infinity)
        choice.dropped.push({ change: timer, why: 'its trial failed, or was not made' });
      else idle.push(timer);
      continue;
    }
    const alone = idle.length === 0 ? together : await stallWith([...kept, timer]);
    const needsIdle = alone - together >= leastGainSeconds;
    const next = needsIdle ? together : alone;
    kept = [...kept, ...(needsIdle ? idle : []), timer];
    if (needsIdle) idle = [];
    choice.gains.set(timer, seconds - next);
    seconds = next;
  }
  choice.changes.push(...kept);
  choice.dropped.push(...idle.map((change) => ({ change, why: noGain })));
  return seconds;
}

/**
 * Notes what the recipes have gained. If that was nothing, they may still be needed for the shorter timers to
 * take effect, so these are tried without them.
 */
async function weighRecipes(
  context: SearchContext,
  choice: Choice,
  recipes: readonly Change[],
  firstGainSeconds: number,
  lastSeconds: number,
): Promise<void> {
  const [recipe] = recipes;
  if (recipe === undefined) return;
  const remedies = choice.changes.filter(({ purpose }) => purpose !== 'stall');
  const timers = choice.changes.filter((each) => each.purpose === 'stall' && !recipes.includes(each));
  if (firstGainSeconds >= leastGainSeconds) {
    if (Number.isFinite(firstGainSeconds) && recipes.length === 1) choice.gains.set(recipe, firstGainSeconds);
    return;
  }
  const gainSeconds = stallOf(await trial(context, remedies, timers)) - lastSeconds;
  if (gainSeconds < leastGainSeconds) for (const each of recipes) drop(choice, each, noGain);
}

/** Leaves room for a crash at a worse moment than that of the trial. */
function meetsGoal({ goal, original: { stack, settings } }: SearchContext, stallSeconds: number): boolean {
  const roomSeconds = stack.manager(settings).heartbeatIntervalMs / 1000 + jitterSeconds;
  return goal.maxStallSeconds !== null && stallSeconds + roomSeconds <= goal.maxStallSeconds;
}

/** Measures a takeover. The cluster is built with `changes`, and gets `timers` as settings. */
async function trial(
  { subject, crash, runs }: SearchContext,
  changes: readonly Change[],
  timers: readonly Change[] = [],
): Promise<Measured | undefined> {
  const { spec } = await subject.variant(changes);
  const assignments = timers.flatMap(({ set = [] }) => set);
  const what = timers.at(-1)?.change ?? (changes.length === 0 ? 'no change' : 'the remedies and recipes');
  return await runs.measure({
    title: `try ${what}`,
    spec: { ...spec, settings: withAssignments(spec, assignments) },
    scenario: crash,
    trialAt: 0,
  });
}

/** Returns Infinity for a trial that was not made, or whose clients did not resume. */
function stallOf(measured: Measured | undefined): number {
  const { broken, isOpen, stallSeconds } = measured?.outcome ?? {};
  return broken === null && isOpen === false ? (stallSeconds ?? Infinity) : Infinity;
}

function problemOf({ outcome }: Measured): string {
  return outcome.broken ?? 'the clients did not resume';
}
