import { linkCut } from '../lab/faults/link-cut.ts';
import { firstNicOf } from './parts/networks.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, portableScenario } from './parts/usual-checks.ts';

export const linkFlap = portableScenario({
  name: 'link-flap',
  title: 'The active server loses its link for half the detection time',
  question: 'Does a short loss of link pass without a failover, and how long do clients wait?',
  needs: ['link'],
  checks: checksWithoutTakeover,
  withoutModel: { breaks: 'active' },

  run: duringFault((victim, stage) => {
    const outageMs = stage.detectionMs / 2;
    return {
      fault: linkCut(firstNicOf(stage, victim)),
      forMs: outageMs,
      window: { name: 'outage', title: `${victim} has no link`, outageMs },
    };
  }),
});
