import { skippedWhere } from './parts/skip-reasons.ts';
import { othersThan, writersRecover } from './parts/recovery.ts';
import { checksWithoutFault, usualScenario } from './parts/usual-checks.ts';

const maintenanceMode = 'crm_attribute --name maintenance-mode';

export const maintenance = usualScenario({
  name: 'maintenance',
  title: 'In maintenance mode, Corosync and Pacemaker are restarted on one server after the other',
  question:
    'Can the cluster software be updated while the service runs, and does it leave the service alone afterwards?',
  unsuited: skippedWhere(({ clusterService }) =>
    clusterService === 'pacemaker' ? undefined : 'only Pacemaker has a maintenance mode',
  ),

  async run(stage, server) {
    const { clusterService } = stage.faultTargets();
    await stage.window(
      { name: 'maintenance', title: 'the cluster software restarts', from: server, cause: 'none' },
      async () => {
        await stage.runCommand({
          node: server,
          title: 'the operator begins the maintenance',
          command: `${maintenanceMode} --update true && crm_resource --wait`,
        });
        for (const node of [...othersThan(stage, server), server]) {
          await stage.runCommand({
            node,
            title: `the operator restarts the cluster software on ${node}`,
            command: `systemctl stop ${clusterService} corosync && systemctl start corosync ${clusterService}`,
          });
          await stage.see({
            node,
            what: `${node} to be a member again`,
            command: 'crmadmin --status "$(crm_node --name)" 2>&1',
            prints: /S_IDLE|S_NOT_DC/,
          });
        }
        await stage.runCommand({
          node: server,
          title: 'the operator ends the maintenance',
          command: `crm_resource --wait && ${maintenanceMode} --delete && crm_resource --wait`,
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
