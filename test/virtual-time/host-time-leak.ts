import type { Scenario } from 'failover-lab';
import { scenario as shortCut } from './short-cut.ts';

/** The same as short-cut, with a mistake: the clock of the host decides when the fault comes. */
export const scenario: Scenario = {
  ...shortCut,
  async run(stage) {
    await stage.observe(1 + (Date.now() % 1_000_000) / 1000);
    await shortCut.run(stage);
  },
};
