import { neverTwoActive, powerOff, type Scenario, type Stage } from '../../../index.ts';

/** Returns a scenario in which the active server loses its power and stays off. */
export function powerCutAfter(
  name: string,
  before: (stage: Stage, server: string) => Promise<void>,
): Scenario {
  return {
    name,
    title: 'The active server loses its power for good',
    question: 'Does the standby have every acknowledged write?',
    needs: ['power'],
    async run(stage) {
      const server = await stage.active();
      await stage.baseline(2000);
      await stage.window(
        { name: 'failover', title: `${server} is off`, from: server, cause: 'node-lost' },
        async () => {
          await before(stage, server);
          await stage.inject(powerOff(), server);
          await stage.clientsWrite();
        },
      );
    },
    checks: [neverTwoActive],
  };
}

export const scenario = powerCutAfter('power-cut-for-good', async (stage, node) => {
  // The files of the writers reach the disk, so that only records can be lost.
  await stage.runCommand({ node, title: 'flush', command: 'sync' });
  await stage.observe(3000);
});
