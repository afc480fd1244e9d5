import { powerOff } from '../lab/faults/power-off.ts';
import { hasModel } from '../lab/scenario.ts';
import { portableScenario } from './parts/usual-checks.ts';

/** Time allowed for both boots, the wait for the peer and the takeover, on emulated machines. */
const restartMs = 240_000;

export const bothServersDown = portableScenario({
  name: 'both-servers-down',
  title: 'Both servers lose power at the same time and get it back at the same time',
  question:
    'Does the cluster recover from a total power failure without help, with every acknowledged write?',
  needs: ['power'],
  withoutModel: { breaks: 'all' },

  async run(stage, first, second) {
    const downMs = restartMs + (stage.faultTargets?.().bootDelayMs ?? 0);
    // A model names the two servers that have the data. Without one, any may have it.
    const servers = hasModel(stage) ? [first, second] : stage.servers;
    const powerCuts = servers.map((server) => ({ server, fault: powerOff() }));

    await stage.window(
      {
        name: 'outage',
        title: `${hasModel(stage) ? 'both' : 'all'} servers have no power`,
        from: first,
        cause: 'none',
        outageMs: downMs,
        outageEnds: 'service-started',
      },
      async () => {
        await Promise.all(powerCuts.map(({ fault, server }) => stage.inject(fault, server)));
        await Promise.all(powerCuts.toReversed().map(({ fault, server }) => stage.heal(fault, server)));
        if (!hasModel(stage)) return;
        await stage.settled();
        await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + downMs });
        await stage.caughtUp();
      },
    );
    await stage.redundant();
    if (stage.failsBack === true) await stage.serviceOn?.(first);
  },
});
