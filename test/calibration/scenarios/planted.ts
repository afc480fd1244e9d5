import type { Scenario } from '../../../index.ts';
import { checks, withPlants } from './plants.ts';

export const scenario: Scenario = {
  name: 'planted',
  title: 'Faults with known answers',
  question: 'Does lab report exactly these?',
  needs: ['network-rules'],
  run: (stage) =>
    withPlants(stage, async (plants) => {
      await plants.rollBack(1);
      await plants.rollBack(5);
      await plants.rollBack(40, { damages: true });
      await plants.twoActive();
      await plants.changeOneBlock();
      if ('nfs.version' in stage.settings) await plants.dropLock();
      await plants.loseOnStandby(3);
    }),
  checks,
};
