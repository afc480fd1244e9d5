import { z } from 'zod';
import { distinctBy } from '../util/distinct-by.ts';
import { highest } from './figures.ts';
import { CheckResult, Verdict } from './record.ts';
import { ChangePlan } from './change-plan.ts';

/** What a tuning keeps of a run. */
export const Outcome = z.strictObject({
  scenario: z.string(),
  /** The folder of the run, relative to that of the tuning. */
  folder: z.string(),
  /** True if the run ended when the clients wrote again, so that it measured only the stall. */
  isTrial: z.boolean(),
  /** For a trial, `pass` means that its stall was measured soundly. */
  verdict: Verdict,
  /** Why the test setup failed, or the cluster did not start. */
  broken: z.string().nullable(),
  /** False if the cluster did not even start. */
  cameUp: z.boolean(),
  checks: z.array(CheckResult),
  /** True if a client held a file lock, so that `locks-kept` had something to check. */
  hasLockTest: z.boolean(),
  /** The longest stall of any client; null if none was measured. */
  stallSeconds: z.number().nullable(),
  /** True if the clients were still blocked when the run gave up, so that the stall is a lower bound. */
  isOpen: z.boolean(),
  phases: z.array(
    z.strictObject({ name: z.string(), seconds: z.number(), governedBy: z.string().nullable() }),
  ),
  /** The stand-ins of a twin on which the run depended. */
  restsOn: z.array(z.string()),
});
export type Outcome = z.infer<typeof Outcome>;

/** A scenario of the proof. Each side has one full run. The crash also has trials at three moments. */
export const Comparison = z.strictObject({
  scenario: z.string(),
  role: z.enum(['crash', 'move', 'cut', 'pause', 'asked']),
  /** How many runs each side needs. */
  runs: z.int(),
  before: z.array(Outcome),
  after: z.array(Outcome),
});
export type Comparison = z.infer<typeof Comparison>;

const DescribedChange = z.strictObject({
  change: z.string(),
  /** What is wrong without it. */
  reason: z.string().nullable(),
  /** What the user gives up; null for nothing. */
  risk: z.string().nullable(),
  source: z.string().nullable(),
  /** The arguments of `--set` that make the change, if there are any. */
  set: z.array(z.string()),
  /** The setting that matters most. */
  setting: z.strictObject({ name: z.string(), from: z.string(), to: z.string() }).nullable(),
});
export type DescribedChange = z.infer<typeof DescribedChange>;

const ChosenChange = DescribedChange.extend({
  /** `flaw`: it removes a finding; `stall`: it shortens the stall; `pause`: it rides out a longer pause. */
  purpose: z.enum(['flaw', 'stall', 'pause']),
  finding: z.string().nullable(),
  /** How much shorter the stall of a trial was than without it and the later changes; null if not measured. */
  gainSeconds: z.number().nullable(),
});
export type ChosenChange = z.infer<typeof ChosenChange>;

/** How the user makes the changes. */
export const Instructions = z.strictObject({
  /** A unified diff of the user's files; empty for a built-in stack. */
  diff: z.string(),
  ...ChangePlan.shape,
  /** The arguments of `--set` that the changed cluster needs besides its files. */
  set: z.array(z.string()),
  /** Changes that the diff lacks. */
  unpatched: z.array(z.strictObject({ change: z.string(), why: z.string() })),
});
export type Instructions = z.infer<typeof Instructions>;

/** What the clients of the twin saw while a stage was made or undone. */
export const StageCost = z.strictObject({
  stage: z.int(),
  stallSeconds: z.number(),
  /** How many writes or requests failed. */
  errors: z.int(),
  /** `untested` without NFS, or if the lock was lost earlier in the run, or at an unknown time. */
  locks: z.enum(['kept', 'lost', 'untested']),
});
export type StageCost = z.infer<typeof StageCost>;

/** The runs in which the twin has run the scripts of the plan. A run is null if it was not made. */
export const Rehearsal = z.strictObject({
  /** `fail` if the plan does not work, and `unknown` if a run is missing or has no verdict. */
  verdict: Verdict,
  /** Why the verdict is not `pass`. */
  problem: z.string().nullable(),
  /** True if the twin has run every step, so that the proof started from the changed twin. */
  isWhole: z.boolean(),
  apply: Outcome.nullable(),
  /** Shows that the changed twin runs as it does after a reboot. */
  reboot: Outcome.nullable(),
  /** Takes the stages back, and then crashes the active server. */
  undo: Outcome.nullable(),
  costs: z.array(StageCost),
  undoCosts: z.array(StageCost),
});
export type Rehearsal = z.infer<typeof Rehearsal>;

/** What a cluster without fencing would gain with a fence device. It is not in the patch. */
export const FenceTrial = z.strictObject({
  /** The changes that came with the device. */
  changes: z.array(DescribedChange),
  /** The cut between the servers; null if there was no time for it. */
  cut: Outcome.nullable(),
  /** A trial of a crash. */
  crash: Outcome.nullable(),
});
export type FenceTrial = z.infer<typeof FenceTrial>;

export const Flaw = z.strictObject({
  id: z.string(),
  severity: z.string(),
  /** E.g. `crm.txt:7`. */
  place: z.string(),
  message: z.string(),
  remedy: z.string(),
});
export type Flaw = z.infer<typeof Flaw>;

export const Goal = z.strictObject({
  maxStallSeconds: z.number().nullable(),
  /** The pause that the cluster must ride out; null if that is every pause that it rode out before. */
  rideOutSeconds: z.number().nullable(),
});
export type Goal = z.infer<typeof Goal>;

/** The contents of tuning.json, and the output of `lab tune --json`. */
export const Tuning = z.strictObject({
  schema: z.literal(3),
  stack: z.string(),
  /** The user's files; null for a stack that is not a twin. */
  path: z.string().nullable(),
  goal: Goal,
  /** `pass` if the goal is reached, `fail` if it is not, and `unknown` if the proof is incomplete. */
  verdict: Verdict,
  /** Why the verdict is not `pass`. */
  reasons: z.array(z.string()),
  /** The pause that was tried, and the longest that the timers allow before and after. */
  pause: z.strictObject({ triedSeconds: z.number(), beforeSeconds: z.number(), afterSeconds: z.number() }),
  changes: z.array(ChosenChange),
  /** null if nothing is to be changed, or if the changes are not proven. */
  instructions: Instructions.nullable(),
  /** null if there is no plan to rehearse. */
  rehearsal: Rehearsal.nullable(),
  /** How much longer the service took to start after a crash with the changes, timers apart; null if not measured. */
  startCostSeconds: z.number().nullable(),
  /** null unless the audit finds no-fencing, and the cluster manager can fence. */
  withFencing: FenceTrial.nullable(),
  /** Changes that were tried, and left out. */
  dropped: z.array(DescribedChange.extend({ why: z.string() })),
  /** Changes that give something up, or that a twin cannot prove. They are not in the patch. */
  offers: z.array(DescribedChange),
  /** The serious findings and the warnings that the audit has after the changes, or before if these are not proven. */
  flaws: z.array(Flaw),
  proof: z.array(Comparison),
  /** What the result assumes about the user's system. */
  assumptions: z.array(z.string()),
  /** The time of the host for the search alone, and for everything. */
  took: z.strictObject({ searchSeconds: z.number(), seconds: z.number() }),
});
export type Tuning = z.infer<typeof Tuning>;

/** What a tuning would try first, and the output of `lab tune --dry-run --json`. */
export interface TuningCandidate extends Pick<
  Tuning,
  'stack' | 'path' | 'changes' | 'flaws' | 'assumptions'
> {
  isTried: false;
  instructions: Instructions;
}

export type Side = 'before' | 'after';

/** Returns the run with the longest stall. */
export function worstOutcome(outcomes: readonly Outcome[]): Outcome | undefined {
  return highest(outcomes, ({ stallSeconds }) => stallSeconds ?? -1);
}

export function worstCrash(proof: readonly Comparison[], side: Side): Outcome | undefined {
  return worstOutcome(proof.find(({ role }) => role === 'crash')?.[side] ?? []);
}

/** Returns the checks that have failed in any of these runs, each once. */
export function failedChecks(outcomes: readonly Outcome[]): CheckResult[] {
  const failed = outcomes.flatMap(({ checks }) => checks).filter(({ verdict }) => verdict === 'fail');
  return distinctBy(failed, ({ name }) => name);
}

/** Returns the plan of a tuning if it gets scripts. That of an old tuning has no undo, and gets none. */
export function runnablePlan({ instructions }: Tuning): ChangePlan | undefined {
  return instructions === null || instructions.undo.commands.length === 0 ? undefined : instructions;
}
