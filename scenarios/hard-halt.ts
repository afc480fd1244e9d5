import { halt } from '../lab/faults/halt.ts';
import type { Scenario } from '../lab/scenario.ts';
import { serverReturns } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';
import { lossBy } from './parts/on-project.ts';

export const hardHalt: Scenario = {
  name: 'hard-halt',
  title: 'The active server is halted with halt -f, then boots again',
  question: 'How long do clients wait when the active server dies, and when it comes back?',
  needs: halt.needs,

  async run(stage) {
    const victim = await stage.active();
    await stage.baseline(3000);
    await stage.window(
      { name: 'failover', title: `${victim} is halted`, from: victim, cause: 'node-lost' },
      async () => {
        await stage.inject(halt, victim);
        await stage.clientsWrite();
      },
    );
    await serverReturns(stage, halt, victim, `${victim} comes back`);
  },

  checks: usualChecks,
  onProject: lossBy(halt, ['is halted', 'comes back']),
};
