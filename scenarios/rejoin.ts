import { stopService } from '../lab/faults/stop-service.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const rejoin = usualScenario({
  name: 'rejoin',
  title: 'The standby leaves the cluster cleanly, then rejoins it',
  question: 'Do clients notice when the standby leaves and rejoins?',

  async run(stage, server, standby) {
    const stopped = stopService(stage.faultTargets().clusterService);

    await stage.window(
      { name: 'leave', title: `${standby} leaves the cluster`, from: server, cause: 'none' },
      async () => {
        await stage.inject(stopped, standby);
        await stage.clientsWrite();
      },
    );
    await stage.window(
      { name: 'rejoin', title: `${standby} is back in the cluster`, from: server, cause: 'none' },
      async () => {
        await stage.heal(stopped, standby);
        await stage.redundant();
        await stage.observe(stage.detectionMs);
        await writersRecover(stage);
      },
    );
    await stage.serviceOn(server);
  },
});
