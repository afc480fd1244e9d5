import { halt } from '../lab/faults/halt.ts';
import type { Scenario } from '../lab/scenario.ts';
import { serverFails, serverReturns } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

export const hardHalt: Scenario = {
  name: 'hard-halt',
  title: 'The active server is halted with halt -f, then boots again',
  question: 'How long do clients wait when the active server dies, and when it comes back?',
  needs: halt.needs,

  async run(stage) {
    const victim = await stage.active();
    await stage.baseline(3000);
    await serverFails(stage, [halt], victim, `${victim} is halted`);
    await serverReturns(stage, halt, victim, `${victim} comes back`);
  },

  checks: usualChecks,
};
