import type { Goal } from '../../results/tuning.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { changesAfter } from './candidates.ts';
import { detectionFor, detectionGainSeconds } from './detection.ts';
import type { Measured } from './runs.ts';
import type { Change } from './subject.ts';
import { gainOf, leastGainSeconds, stallOf, trial, type Candidate, type TrialContext } from './trials.ts';
import { whyOutOfReach } from './goal.ts';

export interface SearchContext extends TrialContext {
  original: LabSpec;
  goal: Goal;
  /** Tells the user at once. */
  say: (text: string) => void;
}

export interface Choice {
  changes: Change[];
  /** What each change gained in the trials. */
  gains: Map<Change, number>;
  /** Changes that the goal did not seem to need. */
  spare: Change[];
  dropped: { change: Change; why: string }[];
  /** Announces each change that is dropped. */
  say: (text: string) => void;
}

/** The work of a takeover varies by this much from one run to the next. */
const jitterSeconds = 0.5;
const noGain = 'it did not shorten the stall';
const noTime = 'there was no time for its trial';

/**
 * Chooses the changes. The remedies and recipes are tried first. The phases of that trial show which timers are
 * worth changing, and their values are calculated; further trials only confirm them.
 */
export async function search(context: SearchContext): Promise<Choice> {
  const { subject, goal, original, say } = context;
  const detection = detectionFor(original, goal.rideOutSeconds, subject);
  const choice: Choice = { changes: [...subject.changes], gains: new Map(), spare: [], dropped: [], say };
  if (detection?.purpose === 'pause') choice.changes.push(detection);

  const first = await workingTrial(context, choice);
  if (first === undefined) return choice;
  const savedSeconds = detection?.purpose === 'stall' ? detectionGainSeconds(original, detection) : 0;
  const outOfReach = whyOutOfReach(goal, first.outcome, savedSeconds);
  if (outOfReach !== undefined) say(outOfReach);
  const timers = [
    ...changesAfter(first.record, goal),
    ...(detection?.purpose === 'stall' ? [detection] : []),
  ];
  const kept = await chooseTimers(context, choice, timers);
  await weighRecipes(context, choice, kept);
  choice.changes.push(...kept);
  return choice;
}

export function drop(choice: Choice, change: Change, why: string): void {
  choice.changes = choice.changes.filter((each) => each !== change);
  choice.dropped.push({ change, why });
  choice.say(`left out: ${change.change}: ${why}`);
}

const recipesIn = ({ changes }: Choice): Change[] => changes.filter(({ purpose }) => purpose === 'stall');

/** Drops the recipes if the cluster does not take over with them. The proof will judge the remedies. */
async function workingTrial(context: SearchContext, choice: Choice): Promise<Measured | undefined> {
  const measured = await trial(context, { changes: choice.changes, timers: [] });
  if (measured === undefined || stallOf(measured) < Infinity) return measured;
  const recipes = recipesIn(choice);
  if (recipes.length === 0) return undefined;
  const problem = measured.outcome.broken ?? 'the clients did not resume';
  for (const recipe of recipes) drop(choice, recipe, `its trial failed: ${problem}`);
  return await workingTrial(context, choice);
}

/**
 * Adds one timer after the other, until the goal is met. A timer that gains nothing is tried again with the next,
 * because only both together may bring the service back before a retry of the clients.
 */
async function chooseTimers(
  context: SearchContext,
  choice: Choice,
  timers: readonly Change[],
): Promise<Change[]> {
  const kept: Change[] = [];
  const idle: Change[] = [];
  const withKept = (...more: Change[]): Candidate => ({
    changes: choice.changes,
    timers: [...kept, ...more],
  });
  for (const [n, timer] of timers.entries()) {
    if (meetsGoal(context, stallOf(await trial(context, withKept())))) {
      choice.spare = timers.slice(n);
      break;
    }
    let gainSeconds = await gainOf(context, withKept(), withKept(timer));
    if (gainSeconds === undefined || gainSeconds === -Infinity) {
      drop(choice, timer, gainSeconds === undefined ? noTime : 'its trial failed');
      continue;
    }
    if (gainSeconds < leastGainSeconds && idle.length > 0) {
      gainSeconds = (await gainOf(context, withKept(), withKept(...idle, timer))) ?? gainSeconds;
      if (gainSeconds >= leastGainSeconds) kept.push(...idle.splice(0));
    }
    (gainSeconds < leastGainSeconds ? idle : kept).push(timer);
    if (gainSeconds >= leastGainSeconds) noteGain(choice, timer, gainSeconds);
  }
  for (const change of idle) drop(choice, change, noGain);
  return kept;
}

/**
 * Notes what the recipes have gained. If that was nothing, they may still be needed for the shorter timers to
 * take effect, so these are tried without them.
 */
async function weighRecipes(
  context: SearchContext,
  choice: Choice,
  timers: readonly Change[],
): Promise<void> {
  const { changes } = choice;
  const recipes = recipesIn(choice);
  const [recipe] = recipes;
  if (recipe === undefined) return;
  const overOriginal = await gainOf(context, { changes: [], timers: [] }, { changes, timers: [] });
  if (overOriginal === undefined) return;
  if (overOriginal >= leastGainSeconds) {
    if (recipes.length === 1) noteGain(choice, recipe, overOriginal);
    return;
  }
  const remedies = changes.filter((change) => !recipes.includes(change));
  const gainSeconds = await gainOf(context, { changes: remedies, timers }, { changes, timers });
  if (gainSeconds !== undefined && gainSeconds < leastGainSeconds)
    for (const each of recipes) drop(choice, each, noGain);
}

function noteGain({ gains }: Choice, change: Change, seconds: number): void {
  if (Number.isFinite(seconds)) gains.set(change, seconds);
}

/** Leaves room for a crash at a worse moment than that of the trial. */
function meetsGoal({ goal, original: { stack, settings } }: SearchContext, stallSeconds: number): boolean {
  const roomSeconds = stack.manager(settings).heartbeatIntervalMs / 1000 + jitterSeconds;
  return goal.maxStallSeconds !== null && stallSeconds + roomSeconds <= goal.maxStallSeconds;
}
