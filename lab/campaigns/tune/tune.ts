import { noFalseAlarm } from '../../checks/no-false-alarm.ts';
import {
  failedChecks,
  worstCrash,
  type Comparison,
  type Goal,
  type Tuning,
  type ChosenChange,
  type TuningCandidate,
} from '../../results/tuning.ts';
import { shortestPauseSeconds } from '../../stack/application-settings.ts';
import { offersAfter } from './candidates.ts';
import { longestPauseSeconds, shortOfPause, detectionFor, withFencingRule } from './detection.ts';
import { compare, measureSide, runsOf, type ProofPlan, type ProofSide, type ProofStep } from './proof.ts';
import type { Runs } from './runs.ts';
import { drop, search, type Choice } from './search.ts';
import { described, type Subject, type Variant, type Change } from './subject.ts';
import type { TimeLeft } from './time-left.ts';
import { leastGainSeconds } from './trials.ts';
import { verdictOf } from './verdict.ts';
import { newFlawIn, regressionIn, withdrawCause } from './withdraw.ts';
import { percentOfStall, startCostOf } from './goal.ts';
import { phases } from '../../results/phases.ts';
import { UsageError } from '../../util/errors.ts';
import { rehearsalRuns, rehearse } from './rehearsal.ts';
import { tryFencing } from './fence-trial.ts';

export interface TuningRequest {
  subject: Subject;
  goal: Goal;
  /** Replaces the goal's stall by this percentage of that of the unchanged cluster. */
  maxStallPercent?: number | undefined;
  /** The scenarios of the proof, the crash first. */
  steps: readonly [ProofStep, ...ProofStep[]];
  runs: Runs;
  timeLeft: TimeLeft;
  /** Tells the user at once. */
  say: (text: string) => void;
  /** Receives the result as soon as it is proven, if further runs follow that do not change the patch. */
  onProven: (tuning: Tuning) => Promise<void>;
}

interface Proven {
  variant: Variant;
  after: ProofSide;
  proof: Comparison[];
  /** What is worse with the changes, if lab could not find out why. */
  unexplained: string | undefined;
}

/** Searches for changes, and rehearses their plan, and proves them on the cluster that it has changed. */
export async function tune(request: TuningRequest): Promise<Tuning> {
  const { steps, runs, timeLeft, say } = request;
  const startedMs = performance.now();
  const elapsedSeconds = (): number => Math.round((performance.now() - startedMs) / 1000);
  const subject = await withFencingRule(request.subject);
  const original = await subject.variant([]);
  const pauseSeconds = request.goal.rideOutSeconds ?? longestPauseSeconds(original.spec);
  const plan = { steps, pauseSeconds: Math.max(shortestPauseSeconds, pauseSeconds) };

  // A twin also gets its undo and a reboot. Its plan takes about as long as a build.
  const ofRehearsal = original.spec.stack.twin === undefined ? [] : [{}, {}];
  const ofFenceTrial = subject.fenceDevice === undefined ? [] : [{ trialAt: 0 }, {}];
  timeLeft.setUpcoming([...steps.flatMap(runsOf), ...ofRehearsal], ofFenceTrial);
  // The runs of the unchanged cluster use the cores that the trials leave.
  const goal = await goalInSeconds(request, plan, original);
  const searched = search({ subject, original: original.spec, goal, crash: steps[0].scenario, runs, say });
  const [{ choice, searchSeconds }, before] = await Promise.all([
    searched.then((found) => ({ choice: found, searchSeconds: elapsedSeconds() })),
    measureSide(runs, plan, 'before', original),
    // Begin the proof of the changes without waiting for the other side.
    searched.then(async ({ changes }) => {
      const variant = await subject.variant(changes);
      timeLeft.setUpcoming(ofFenceTrial);
      await Promise.all([rehearsalRuns(runs, variant), measureSide(runs, plan, 'after', variant)]);
    }),
  ]);
  const proven = await proveOrRevise({ ...request, subject, goal }, plan, { original, before }, choice);

  const crashes = proven.proof[0]?.before ?? [];
  const rehearsal = await rehearse(runs, proven.variant, crashes);

  const { spec, flaws, instructions, whyNoPlan } = proven.variant;
  const judged = verdictOf({
    goal,
    proof: proven.proof,
    unexplained: proven.unexplained,
    rehearsal,
    whyNoPlan,
    flaws,
    acceptsSplitBrain: subject.acceptsSplitBrain,
    shortOfPause: shortOfPause(spec, goal.rideOutSeconds, subject),
  });
  const fullRuns = proven.after.flat().filter(({ outcome }) => !outcome.isTrial);
  const offers = offersAfter(fullRuns.map(({ record }) => record));
  const tuning: Tuning = {
    schema: 3,
    ...identityOf(original.spec),
    goal,
    ...judged,
    pause: {
      triedSeconds: plan.pauseSeconds,
      beforeSeconds: longestPauseSeconds(original.spec),
      afterSeconds: longestPauseSeconds(spec),
    },
    changes: choice.changes.map((change) => chosen(change, choice.gains.get(change) ?? null)),
    instructions: choice.changes.length === 0 || judged.verdict === 'unknown' ? null : instructions,
    rehearsal,
    startCostSeconds: choice.changes.length === 0 ? null : startCostOf(proven.proof),
    withFencing: null,
    dropped: choice.dropped.map(({ change, why }) => ({ ...described(change), why })),
    offers: offers
      .filter(({ setting }) => subject.whyKeepDetection === undefined || !isDetection(setting?.name))
      .map(described),
    flaws: judged.verdict === 'unknown' ? original.flaws : flaws,
    proof: proven.proof,
    assumptions: subject.assumptions,
    took: { searchSeconds, seconds: elapsedSeconds() },
  };
  timeLeft.setUpcoming();
  if (subject.fenceDevice === undefined || tuning.verdict === 'unknown') return tuning;

  await request.onProven(tuning);
  const withFencing = await tryFencing(request, goal, choice.changes);
  return { ...tuning, withFencing, took: { searchSeconds, seconds: elapsedSeconds() } };
}

const isDetection = (setting = ''): boolean => phases.detect.settings?.includes(setting) === true;

/** A percentage refers to the longest stall after a crash, so those runs come first. */
async function goalInSeconds(
  { goal, maxStallPercent, runs, say }: TuningRequest,
  plan: ProofPlan,
  original: Variant,
): Promise<Goal> {
  if (maxStallPercent === undefined) return goal;
  const crashes = await measureSide(runs, { ...plan, steps: plan.steps.slice(0, 1) }, 'before', original);
  const outcomes = crashes.flat().map(({ outcome }) => outcome);
  const maxStallSeconds = percentOfStall(maxStallPercent, outcomes);
  if (maxStallSeconds === null && outcomes.length > 0)
    throw new UsageError(
      `the unchanged cluster has no stall of which ${maxStallPercent}% could be taken: ${outcomes[0]?.broken ?? 'none was measured'}`,
      'give --max-stall in seconds',
    );
  if (maxStallSeconds !== null) say(`the goal is ${maxStallSeconds} s, ${maxStallPercent}% of today's stall`);
  return { ...goal, maxStallSeconds };
}

/** Returns what a tuning would try first, without any run. */
export async function candidateOf(given: Subject, { rideOutSeconds }: Goal): Promise<TuningCandidate> {
  const subject = await withFencingRule(given);
  const { spec } = await subject.variant([]);
  const changes = [...subject.changes, detectionFor(spec, rideOutSeconds, subject) ?? []].flat();
  const { instructions, flaws } = await subject.variant(changes);
  return {
    isTried: false,
    ...identityOf(spec),
    changes: changes.map((change) => chosen(change, null)),
    instructions,
    flaws,
    assumptions: subject.assumptions,
  };
}

function identityOf({ stack, settings }: Variant['spec']): Pick<Tuning, 'stack' | 'path'> {
  return { stack: stack.name, path: stack.twin?.(settings).path ?? null };
}

function chosen(change: Change, gainSeconds: number | null): ChosenChange {
  return { ...described(change), purpose: change.purpose, finding: change.finding ?? null, gainSeconds };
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
    const after = await measureSide(runs, plan, 'after', variant);
    const proof = compare(plan, before, after);
    const regression = newFlawIn(variant, original) ?? regressionIn(proof, { runs, plan, before });
    const isRevised =
      regression === undefined
        ? lengthenDetection(choice, proof) || reviseForGoal(choice, proof, goal)
        : await withdrawCause(subject, choice, regression);
    if (!isRevised) return { variant, after, proof, unexplained: regression?.what };
  }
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
