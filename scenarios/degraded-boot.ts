import { powerOff } from '../lab/faults/power-off.ts';
import { isActive, runningServers } from '../lab/results/state/cluster-state.ts';
import { loseReplica, writersRecover } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

/** Time allowed for the boot and the start of all services, on an emulated machine. */
const machineBootMs = 120_000;

export const degradedBoot = usualScenario({
  name: 'degraded-boot',
  title: 'The standby is down when the active server loses power and boots alone; later the standby returns',
  question: 'Does a server that boots alone start the service, and how long does it wait for its peer?',
  needs: ['power'],

  async run(stage, server, peer) {
    const { bootAlone, fences, bootDelayMs = 0 } = stage.faultTargets();
    const bootMs = machineBootMs + bootDelayMs;
    const peerPowerLoss = powerOff();
    const powerLoss = powerOff();
    await loseReplica(stage, peerPowerLoss, peer, { name: 'loss', title: `${peer} has no power` });

    const aloneMs = bootMs + bootAlone.waitMs;
    let isPeerOff = true;
    await stage.window(
      {
        name: 'alone',
        title: `${server} loses power, too, and boots alone`,
        from: server,
        cause: 'none',
        outageMs: fences ? aloneMs + bootMs : aloneMs,
        outageEnds: 'service-started',
        waitsFor: bootAlone.from,
      },
      async () => {
        await stage.inject(powerLoss, server);
        await stage.heal(powerLoss, server);
        if (fences) await stage.rest();
        // If a cluster with fencing has not started the service, power the peer on now. Such a cluster may
        // correctly wait forever, because it cannot know whether the peer is active.
        isPeerOff = !fences || runningServers(stage.state(), isActive).length > 0;
        if (isPeerOff) await stage.serviceOn(server, { timeoutMs: aloneMs + stage.timeouts.failbackMs });
        else await stage.heal(peerPowerLoss, peer);
        await stage.clientsWrite({ timeoutMs: aloneMs });
        await stage.caughtUp();
      },
    );
    await stage.window(
      { name: 'return', title: `${peer} has power again`, from: server, cause: 'none' },
      async () => {
        if (isPeerOff) await stage.heal(peerPowerLoss, peer);
        await stage.redundant();
        await stage.serviceOn(await stage.settled());
        await writersRecover(stage);
      },
    );
  },
});
