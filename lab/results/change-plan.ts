// The way from a running cluster to the tuned one, and back. Pages, scripts and the rehearsal are made from it.
import { z } from 'zod';

export const everyServer = 'every server';
export const oneServer = 'one server';
export const activeServer = 'the active server';
export const standbyServer = 'the standby';
export const everyClient = 'every client';

/** A shell command for the user's machines, to be run as root. */
export const OperatorStep = z.strictObject({
  /** The number of its stage; 0 for a condition of every stage. */
  stage: z.int(),
  title: z.string(),
  /** `every server`, `one server`, `the active server`, `the standby`, `every client`, or names with commas. */
  on: z.string(),
  command: z.string(),
  /** Succeeds when the step is done, so that it is then skipped; null if the command only checks. */
  check: z.string().nullable(),
  /** How long the check may need to succeed after the command. */
  waitSeconds: z.number(),
  restarts: z.string().nullable(),
  /** The reason for a step, or what to do if a condition is not met. */
  why: z.string().optional(),
  /** Why the twin cannot show that it works as it is printed; null if it can. */
  untried: z.string().nullable(),
  /** The rehearsal runs this untried step all the same, with what the twin has instead. */
  runsOnTwin: z.literal(true).optional(),
  /** If this check fails, the script only warns, or asks on a terminal whether to go on. */
  ifNot: z.enum(['warn', 'ask']).optional(),
});
export type OperatorStep = z.infer<typeof OperatorStep>;

/** Steps that are made, and undone, together. */
export const PlanStage = z.strictObject({
  number: z.int(),
  title: z.string(),
  /** `every server` or `every client`. */
  on: z.string(),
  /** The folder of its backup on these machines. */
  backup: z.string(),
  /** The files that it changes. */
  files: z.array(z.string()),
});
export type PlanStage = z.infer<typeof PlanStage>;

export const ChangePlan = z.strictObject({
  /** The host names of the servers. */
  servers: z.array(z.string()),
  /** The active server is the one with this address. */
  address: z.string(),
  stages: z.array(PlanStage),
  /** What must hold on the user's system first. These commands change nothing. */
  needs: z.array(OperatorStep),
  /** The commands for the running cluster. */
  commands: z.array(OperatorStep),
  /** The way back from each stage. */
  undo: z.strictObject({ needs: z.array(OperatorStep), commands: z.array(OperatorStep) }),
  /** What opens the port of the service if a stage can neither be finished nor undone. */
  rescue: z.array(OperatorStep),
  /** The shell functions that the commands call. */
  functions: z.string().optional(),
});
export type ChangePlan = z.infer<typeof ChangePlan>;

export const emptyPlan: ChangePlan = {
  servers: [],
  address: '',
  stages: [],
  needs: [],
  commands: [],
  undo: { needs: [], commands: [] },
  rescue: [],
};

export function ofStage(steps: readonly OperatorStep[], number: number): OperatorStep[] {
  return steps.filter(({ stage }) => stage === number);
}

/** Returns what the steps of a stage restart; null for nothing. */
export function restartedIn({ commands }: ChangePlan, number: number): string | null {
  const restarted = new Set(ofStage(commands, number).flatMap(({ restarts }) => restarts ?? []));
  return restarted.size === 0 ? null : [...restarted].join('; ');
}

export function isTried({ untried }: OperatorStep): boolean {
  return untried === null;
}

export function isRehearsed(step: OperatorStep): boolean {
  return isTried(step) || step.runsOnTwin === true;
}

/** Returns the part of a plan that the twin can run as it is printed. */
export function rehearsedPartOf(plan: ChangePlan): ChangePlan {
  const commands = plan.commands.filter(isRehearsed);
  return {
    ...plan,
    stages: plan.stages.filter(({ number }) => ofStage(commands, number).length > 0),
    needs: plan.needs.filter(isRehearsed),
    commands,
    undo: { needs: plan.undo.needs.filter(isRehearsed), commands: plan.undo.commands.filter(isRehearsed) },
  };
}

/** Returns the number by which the page and the scripts name a step, e.g. 2.3, or U2.3 in the undo. */
export function stepNumber({ stage }: OperatorStep, index: number, prefix = ''): string {
  return `${prefix}${stage}.${index + 1}`;
}
