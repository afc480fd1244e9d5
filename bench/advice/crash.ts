import { powerOff, stallWithinBudget, type Scenario, type Stage } from 'failover-lab';

/** Measures a failover only. The return of the server would take most of the run. */
export async function crash(stage: Stage, prepare?: (server: string) => Promise<unknown>): Promise<void> {
  const server = await stage.active();
  await stage.baseline(1000);
  await stage.window(
    { name: 'failover', title: `${server} has no power`, from: server, cause: 'node-lost' },
    async () => {
      await prepare?.(server);
      await stage.inject(powerOff(), server);
      await stage.clientsWrite();
    },
  );
}

export const scenario: Scenario = {
  name: 'crash',
  title: 'The active server loses power and stays off',
  question: 'How long do clients wait?',
  needs: ['power'],
  run: (stage) => crash(stage),
  checks: [stallWithinBudget],
};
