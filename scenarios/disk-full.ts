import { diskFull } from '../lab/faults/disk-full.ts';
import type { Scenario } from '../lab/scenario.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { whileBroken } from './parts/recovery.ts';
import { usualChecks } from './parts/usual-checks.ts';

const outageMs = 15_000;

export const diskFullScenario: Scenario = {
  name: 'disk-full',
  title: 'The replicated file system is full for 15 s',
  question: 'What do clients see when the disk is full, and do they continue once there is space again?',
  needs: [],
  unsuited: skippedWhere((_targets, { stack, settings }) =>
    stack.twin === undefined || ['nfs-append', 'smb-append'].includes(stack.workload(settings).kind)
      ? undefined
      : 'its clients do not write files to the replicated disk',
  ),

  async run(stage) {
    const server = await stage.active();
    const { mountPoint } = stage.faultTargets().replication;
    await whileBroken(stage, server, {
      fault: diskFull(mountPoint),
      forMs: outageMs,
      // Clients that overwrite allocated blocks are not affected, so there may be no stall at all.
      window: { name: 'full', title: `${mountPoint} of ${server} is full`, outageMs, eachOutageMs: 0 },
    });
  },

  checks: usualChecks,
};
