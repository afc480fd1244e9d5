import { diskStall } from '../lab/faults/disk-stall.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { duringFault } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const diskStallScenario = usualScenario({
  name: 'disk-stall',
  title: 'The disk under the replica of the active server hangs for twice the detection time',
  question: 'Does the cluster notice a server whose disk hangs, or do the clients hang, too?',
  unsuited: skipIfNoReplicatedWrites,

  run: duringFault((server, stage) => {
    const outageMs = 2 * stage.detectionMs;
    return {
      fault: diskStall(stage.faultTargets().replication.backingDisk),
      forMs: outageMs,
      window: { name: 'stall', title: `the disk of ${server} hangs`, outageMs },
    };
  }),
});
