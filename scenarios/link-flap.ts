import { linkCut } from '../lab/faults/link-cut.ts';
import type { Scenario } from '../lab/scenario.ts';
import { whileBroken } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

const cable = linkCut('eth1');

export const linkFlap: Scenario = {
  name: 'link-flap',
  title: 'The active server loses its link for half the detection time',
  question: 'Does a short loss of link pass without a failover, and how long do clients wait?',
  needs: cable.needs,

  async run(stage) {
    const victim = await stage.active();
    const outageMs = stage.detectionMs / 2;
    await whileBroken(stage, victim, {
      fault: cable,
      forMs: outageMs,
      window: { name: 'outage', title: `${victim} has no link`, outageMs },
    });
  },

  checks: usualChecks,
};
