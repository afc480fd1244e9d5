import { flap } from '../lab/faults/flap.ts';
import { hasModel } from '../lab/scenario.ts';
import { firstNicOf } from './parts/networks.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, portableScenario } from './parts/usual-checks.ts';

export const flappingLink = portableScenario({
  name: 'flapping-link',
  title:
    'A loose cable disconnects the active server again and again, for a quarter of the detection time each',
  question: 'Does a loose cable move the service back and forth?',
  needs: ['link'],
  checks: checksWithoutTakeover,
  withoutModel: { breaks: 'active' },

  run: duringFault((server, stage) => {
    const minOutageMs = stage.detectionMs / 4;
    const outageMs = 2 * stage.detectionMs;
    const [nic = ''] = hasModel(stage)
      ? stage.nicsOf(server, stage.faultTargets().networks.service)
      : [firstNicOf(stage, server)];
    return {
      fault: flap(nic, { outMs: minOutageMs, inMs: minOutageMs }),
      forMs: outageMs,
      window: {
        name: 'flapping',
        title: `the cable of ${nic} on ${server} is loose`,
        outageMs,
        minOutageMs,
      },
    };
  }),
});
