import { skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, writersRecover } from './parts/recovery.ts';
import { checksWithoutFault, usualScenario } from './parts/usual-checks.ts';
import { managerNamed } from '../lab/software/managers.ts';
import { InfrastructureError } from '../lab/util/errors.ts';

const noMaintenanceMode = 'only Pacemaker has a maintenance mode';

export const maintenance = usualScenario({
  name: 'maintenance',
  title: 'In maintenance mode, Corosync and Pacemaker are restarted on one server after the other',
  question:
    'Can the cluster software be updated while the service runs, and does it leave the service alone afterwards?',
  unsuited: skippedWhere(({ clusterService }) =>
    managerNamed(clusterService).maintenance === undefined ? noMaintenanceMode : undefined,
  ),

  async run(stage, server) {
    const commands = managerNamed(stage.faultTargets().clusterService).maintenance;
    if (commands === undefined) throw new InfrastructureError(noMaintenanceMode);
    await stage.window(
      { name: 'maintenance', title: 'the cluster software restarts', from: server, cause: 'none' },
      async () => {
        await stage.runCommand({
          node: server,
          title: 'the operator begins the maintenance',
          command: commands.begin,
        });
        for (const node of [...othersThan(stage, server), server]) {
          await stage.runCommand({
            node,
            title: `the operator restarts the cluster software on ${node}`,
            command: commands.restart,
          });
          await stage.see({ node, what: `${node} to be a member again`, ...commands.hasRejoined });
        }
        await stage.runCommand({
          node: server,
          title: 'the operator ends the maintenance',
          command: commands.end,
        });
        await stage.settled();
        await writersRecover(stage);
      },
    );
    await stage.redundant();
    await stage.serviceOn(server);
  },

  checks: checksWithoutFault,
});
