import { diskStall } from '../lab/faults/disk-stall.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { blockWritesToStandby } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';

export const standbyDiskStall = usualScenario({
  name: 'standby-disk-stall',
  title: 'The disk of the standby hangs for a minute',
  question: 'How long does a healthy server wait for a standby that answers, but cannot write?',
  unsuited: skipIfNoReplicatedWrites,

  async run(stage, server) {
    const stall = diskStall(stage.faultTargets().replication.backingDisk);
    await blockWritesToStandby(stage, server, stall, 60_000, 'cannot write to its disk');
  },
});
