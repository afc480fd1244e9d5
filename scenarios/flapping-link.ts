import { flap } from '../lab/faults/flap.ts';
import { duringFault } from './parts/recovery.ts';
import { scenarioWithoutTakeover } from './parts/usual-checks.ts';

export const flappingLink = scenarioWithoutTakeover({
  name: 'flapping-link',
  title:
    'A loose cable disconnects the active server again and again, for a quarter of the detection time each',
  question: 'Does a loose cable move the service back and forth?',
  needs: ['link'],

  run: duringFault((server, stage) => {
    const minOutageMs = stage.detectionMs / 4;
    const outageMs = 2 * stage.detectionMs;
    const [nic = ''] = stage.nicsOf(server, stage.faultTargets().networks.service);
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
