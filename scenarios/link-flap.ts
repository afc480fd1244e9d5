import { linkCut } from '../lab/faults/link-cut.ts';
import { duringFault } from './parts/recovery.ts';
import { scenarioWithoutTakeover } from './parts/usual-checks.ts';

export const linkFlap = scenarioWithoutTakeover({
  name: 'link-flap',
  title: 'The active server loses its link for half the detection time',
  question: 'Does a short loss of link pass without a failover, and how long do clients wait?',
  needs: ['link'],

  run: duringFault((victim, stage) => {
    const { nics = [] } = stage.topology.nodes.find(({ name }) => name === victim) ?? {};
    const outageMs = stage.detectionMs / 2;
    return {
      fault: linkCut(nics.find(({ name }) => name === 'eth1')?.guestName ?? 'eth1'),
      forMs: outageMs,
      window: { name: 'outage', title: `${victim} has no link`, outageMs },
    };
  }),
});
