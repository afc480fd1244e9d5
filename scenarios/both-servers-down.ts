import { powerOff } from '../lab/faults/power-off.ts';
import { usualScenario } from './parts/usual-checks.ts';

/** Time allowed for both boots, the wait for the peer and the takeover, on emulated machines. */
const restartMs = 240_000;

export const bothServersDown = usualScenario({
  name: 'both-servers-down',
  title: 'Both servers lose power at the same time and get it back at the same time',
  question:
    'Does the cluster recover from a total power failure without help, with every acknowledged write?',
  needs: ['power'],

  async run(stage, first, second) {
    const downMs = restartMs + (stage.faultTargets().bootDelayMs ?? 0);
    const powerCut = powerOff();
    const otherPowerCut = powerOff();

    await stage.window(
      {
        name: 'outage',
        title: 'both servers have no power',
        from: first,
        cause: 'none',
        outageMs: downMs,
        outageEnds: 'service-started',
      },
      async () => {
        await Promise.all([stage.inject(powerCut, first), stage.inject(otherPowerCut, second)]);
        await Promise.all([stage.heal(otherPowerCut, second), stage.heal(powerCut, first)]);
        await stage.settled();
        await stage.clientsWrite({ timeoutMs: stage.timeouts.takeoverMs + downMs });
        await stage.caughtUp();
      },
    );
    await stage.redundant();
    if (stage.failsBack) await stage.serviceOn(first);
  },

  onProject: {
    hasVictim: false,
    async run(stage) {
      const powerCut = powerOff();
      stage.window('outage', 'all servers have no power');
      await Promise.all(stage.servers.map((server) => stage.inject(powerCut, server)));
      await Promise.all(stage.servers.map((server) => stage.heal(powerCut, server)));
      await stage.recover();
    },
  },
});
