import { powerOff } from '../lab/faults/power-off.ts';
import { loseReplica, resyncReplica } from './parts/recovery.ts';
import { portableScenario } from './parts/usual-checks.ts';

const powerCut = powerOff();

export const standbyLoss = portableScenario({
  name: 'standby-loss',
  title: 'The standby loses power, then gets it back',
  question: 'Do clients notice when the standby fails?',
  needs: powerCut.needs,
  withoutModel: { breaks: 'standby', needsPeer: true },

  async run(stage, server, standby) {
    await loseReplica(stage, powerCut, standby, { name: 'loss', title: `${standby} has no power` });
    await resyncReplica(stage, powerCut, standby, { name: 'rejoin', title: `${standby} has power again` });
    await stage.serviceOn?.(server);
  },
});
