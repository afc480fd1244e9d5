import { InfrastructureError } from '../lab/util/errors.ts';
import { powerOff } from '../lab/faults/power-off.ts';
import { writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

const powerLoss = powerOff();

export const clientReboot = usualScenario({
  name: 'client-reboot',
  title: 'A client loses power while it writes, then boots and continues',
  question: 'Does a dead client block the others, and are its acknowledged writes still there?',
  needs: powerLoss.needs,

  async run(stage, server) {
    const { clientReturns } = stage.faultTargets();
    // Prefer the second client, because the first one is the time server of all nodes.
    const client = stage.clients[1] ?? stage.clients[0];
    if (client === undefined) throw new InfrastructureError('the cluster has no client');
    const others = { from: server, cause: 'none', without: client } as const;

    await stage.window({ name: 'loss', title: `${client} has no power`, ...others }, async () => {
      await stage.inject(powerLoss, client);
      await writersRecover(stage);
    });
    await stage.window({ name: 'return', title: `${client} boots and writes again`, ...others }, async () => {
      await stage.heal(powerLoss, client);
      if (clientReturns !== undefined) await stage.runCommand(clientReturns(client));
      await stage.writerReturns(client);
      await writersRecover(stage);
    });
    await stage.redundant();
    await stage.serviceOn(server);
  },
});
