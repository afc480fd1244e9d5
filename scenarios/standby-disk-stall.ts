import { diskStall } from '../lab/faults/disk-stall.ts';
import type { Scenario } from '../lab/scenario.ts';
import { withoutReplicatedWrites } from './parts/skip-reasons.ts';
import { whileStandbyHangs } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

export const standbyDiskStall: Scenario = {
  name: 'standby-disk-stall',
  title: 'The disk of the standby hangs for a minute',
  question: 'How long does a healthy server wait for a standby that answers, but cannot write?',
  needs: [],
  unsuited: withoutReplicatedWrites,

  async run(stage) {
    const stall = diskStall(stage.faultTargets().replication.backingDisk);
    await whileStandbyHangs(stage, stall, 60_000, 'cannot write to its disk');
  },

  checks: usualChecks,
};
