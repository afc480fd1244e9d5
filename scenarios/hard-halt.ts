import { halt } from '../lab/faults/halt.ts';
import type { PortableScenario } from '../lab/scenario.ts';
import { serverReturns } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

export const hardHalt: PortableScenario = {
  name: 'hard-halt',
  title: 'The active server is halted with halt -f, then boots again',
  question: 'How long do clients wait when the active server dies, and when it comes back?',
  needs: halt.needs,
  withoutModel: { breaks: 'active' },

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
};
