import { powerOff } from '../lab/faults/power-off.ts';
import { serverFails, serverReturns } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

const powerLoss = powerOff();

export const powerCut = portableScenario({
  name: 'power-cut',
  title: 'The active server loses power, then gets it back',
  question: 'Does a power cut lose acknowledged writes that were still in the memory of the active server?',
  needs: powerLoss.needs,
  withoutModel: { breaks: 'active' },

  async run(stage, victim) {
    await serverFails(stage, [powerLoss], victim, `${victim} has no power`);
    await serverReturns(stage, powerLoss, victim, `${victim} has power again`);
  },
});
