import { noFalseAlarm } from '../../checks/no-false-alarm.ts';
import { failedChecks, worstCrash, type Comparison, type Goal, type Tuning } from '../../results/tuning.ts';
import { shortestPauseSeconds } from '../../stack/application-settings.ts';
import { offersAfter } from './candidates.ts';
import { longestPauseSeconds, shortOfPause } from './detection.ts';
import {
  compare,
  measureSide,
  regressionIn,
  runsOf,
  type ProofPlan,
  type ProofSide,
  type ProofStep,
  type Regression,
} from './proof.ts';
import type { Runs } from './runs.ts';
import { drop, search, type Choice } from './search.ts';
import { described, type Subject, type Variant } from './subject.ts';
import type { TimeLeft } from './time-left.ts';
import { leastGainSeconds } from './trials.ts';
import { verdictOf } from './verdict.ts';

export interface TuningRequest {
  subject: Subject;
  goal: Goal;
  /** The scenarios of the proof, the crash first. */
  steps: readonly [ProofStep, ...ProofStep[]];
  runs: Runs;
  timeLeft: TimeLeft;
}

interface Proven {
  variant: Variant;
  after: ProofSide;
  proof: Comparison[];
}

/** Searches for changes, and proves them on a cluster that is built from the changed files. */
export async function tune(request: TuningRequest): Promise<Tuning> {
  const { subject, goal, steps, runs, timeLeft } = request;
  const startedMs = performance.now();
  const elapsedSeconds = (): number => Math.round((performance.now() - startedMs) / 1000);
  const original = await subject.variant([]);
  const pauseSeconds = goal.rideOutSeconds ?? longestPauseSeconds(original.spec);
  const plan = { steps, pauseSeconds: Math.max(shortestPauseSeconds, pauseSeconds) };

  // The runs of the unchanged cluster use the cores that the trials leave.
  timeLeft.setUpcoming(steps.flatMap(runsOf));
  const searched = search({ subject, original: original.spec, goal, crash: steps[0].scenario, runs });
  const [{ choice, searchSeconds }, before] = await Promise.all([
    searched.then((found) => ({ choice: found, searchSeconds: elapsedSeconds() })),
    measureSide(runs, plan, 'before', original.spec),
    // Begin the proof of the changes without waiting for the other side.
    searched.then(async ({ changes }) => {
      const { spec } = await subject.variant(changes);
      timeLeft.setUpcoming([]);
      await measureSide(runs, plan, 'after', spec);
    }),
  ]);
  const proven = await proveOrRevise(request, plan, { original, before }, choice);

  const { spec, flaws, instructions } = proven.variant;
  const judged = verdictOf({
    goal,
    proof: proven.proof,
    flaws,
    acceptsSplitBrain: subject.acceptsSplitBrain,
    shortOfPause: shortOfPause(spec, goal.rideOutSeconds, subject),
  });
  const fullRuns = proven.after.flat().filter(({ outcome }) => !outcome.isTrial);
  const offers = offersAfter(fullRuns.map(({ record }) => record));
  return {
    schema: 1,
    stack: original.spec.stack.name,
    path: original.spec.stack.twin?.(original.spec.settings).path ?? null,
    goal,
    ...judged,
    pause: {
      triedSeconds: plan.pauseSeconds,
      beforeSeconds: longestPauseSeconds(original.spec),
      afterSeconds: longestPauseSeconds(spec),
    },
    changes: choice.changes.map((change) => ({
      ...described(change),
      purpose: change.purpose,
      finding: change.finding ?? null,
      gainSeconds: choice.gains.get(change) ?? null,
    })),
    instructions: choice.changes.length === 0 || judged.verdict === 'unknown' ? null : instructions,
    dropped: choice.dropped.map(({ change, why }) => ({ ...described(change), why })),
    offers: offers
      .filter(({ setting }) => subject.whyKeepDetection === undefined || setting?.name !== 'token')
      .map(described),
    flaws: judged.verdict === 'unknown' ? original.flaws : flaws,
    proof: proven.proof,
    assumptions: subject.assumptions,
    took: { searchSeconds, seconds: elapsedSeconds() },
  };
}

/** Repeats the proof with other changes for as long as it calls for that. Each round uses up a change. */
async function proveOrRevise(
  { subject, goal, runs }: TuningRequest,
  plan: ProofPlan,
  { original, before }: { original: Variant; before: ProofSide },
  choice: Choice,
): Promise<Proven> {
  for (;;) {
    const variant = await subject.variant(choice.changes);
    const after = await measureSide(runs, plan, 'after', variant.spec);
    const proof = compare(plan, before, after);
    const regression = newFlawIn(variant, original) ?? regressionIn(proof);
    const isRevised =
      regression === undefined
        ? lengthenDetection(choice, proof) || reviseForGoal(choice, proof, goal)
        : withdraw(choice, regression);
    if (!isRevised) return { variant, after, proof };
  }
}

function newFlawIn({ flaws }: Variant, original: Variant): Regression | undefined {
  const flaw = flaws.find(({ id }) => !original.flaws.some((each) => each.id === id));
  const role = flaw?.id === 'fence-race' ? 'cut' : 'asked';
  return flaw && { role, what: `the audit found ${flaw.id}: ${flaw.message}` };
}

/** Takes back the change that most likely caused a regression. Returns false if there is none. */
function withdraw(choice: Choice, { role, what }: Regression): boolean {
  const { changes } = choice;
  const suspect =
    changes.find(({ riskShowsIn }) => riskShowsIn === role) ??
    changes.findLast(({ purpose, riskShowsIn }) => purpose === 'stall' && riskShowsIn === undefined) ??
    changes.at(-1);
  if (suspect === undefined) return false;
  drop(choice, suspect, `with the changes, ${what}`);
  if (role === 'pause' && suspect.milder !== undefined) choice.changes.push(suspect.milder);
  return true;
}

/** Tries a longer timer if the one that was calculated for a longer pause does not ride it out. */
function lengthenDetection(choice: Choice, proof: readonly Comparison[]): boolean {
  const change = choice.changes.find(({ purpose }) => purpose === 'pause');
  const failed = failedChecks(proof.find(({ role }) => role === 'pause')?.after ?? []);
  if (change?.milder === undefined || !failed.some(({ name }) => name === noFalseAlarm.name)) return false;
  drop(choice, change, 'the cluster did not ride out the pause');
  choice.changes.push(change.milder);
  return true;
}

/**
 * Adds the spare changes if the goal needs them after all, and drops those for the stall if together they gain
 * nothing. Returns false if nothing has changed.
 */
function reviseForGoal(choice: Choice, proof: readonly Comparison[], { maxStallSeconds }: Goal): boolean {
  const before = worstCrash(proof, 'before')?.stallSeconds ?? Infinity;
  const after = worstCrash(proof, 'after')?.stallSeconds ?? 0;
  if (after > (maxStallSeconds ?? Infinity) && choice.spare.length > 0) {
    choice.changes.push(...choice.spare.splice(0));
    return true;
  }
  const { changes } = choice;
  const isAllForStall = changes.length > 0 && changes.every(({ purpose }) => purpose === 'stall');
  if (!isAllForStall || before - after >= leastGainSeconds) return false;
  for (const change of changes) drop(choice, change, 'the worst stall of the proof was not shorter');
  return true;
}
