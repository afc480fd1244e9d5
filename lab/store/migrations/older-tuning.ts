// Before schema 2, a tuning had plain commands instead of a change plan, and did not try them.
import { z } from 'zod';
import { emptyPlan, everyServer, OperatorStep } from '../../results/change-plan.ts';
import { Instructions, Tuning } from '../../results/tuning.ts';

const PlainStep = OperatorStep.pick({ on: true, command: true, restarts: true, why: true });

const FirstTuning = Tuning.omit({ rehearsal: true, startCostSeconds: true, withFencing: true }).extend({
  schema: z.literal(1),
  instructions: Instructions.pick({ diff: true, set: true, unpatched: true })
    .extend({ needs: z.array(PlainStep), commands: z.array(PlainStep) })
    .nullable(),
});

function withPlan({
  needs,
  commands,
  ...rest
}: NonNullable<z.infer<typeof FirstTuning>['instructions']>): Instructions {
  const untried =
    'This tuning is from a version of lab that made no backup, check or undo, and rehearsed nothing.';
  const lists = [
    { title: 'Do this first', steps: needs },
    { title: 'Commands for the running cluster', steps: commands },
  ].filter(({ steps }) => steps.length > 0);
  return {
    ...rest,
    ...emptyPlan,
    stages: lists.map(({ title }, n) => ({ number: n + 1, title, on: everyServer, backup: '', files: [] })),
    commands: lists.flatMap(({ steps }, n) =>
      steps.map((step) => ({
        ...step,
        stage: n + 1,
        title: 'Run this',
        check: null,
        waitSeconds: 0,
        untried,
      })),
    ),
  };
}

/** Reads a tuning.json of any version. */
export const StoredTuning: z.ZodType<Tuning> = z.union([
  Tuning,
  // Schema 3 has added the harms of failed checks.
  Tuning.extend({ schema: z.literal(2) }).transform((tuning): Tuning => ({ ...tuning, schema: 3 })),
  FirstTuning.transform(({ instructions, ...tuning }): Tuning => ({
    ...tuning,
    schema: 3,
    instructions: instructions && withPlan(instructions),
    rehearsal: null,
    startCostSeconds: null,
    withFencing: null,
  })),
]);
