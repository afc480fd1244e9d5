import { diskFull } from '../lab/faults/disk-full.ts';
import { skippedWhere } from './parts/skip-reasons.ts';
import { duringFault } from './parts/recovery.ts';
import { usualScenario } from './parts/usual-checks.ts';
import { mainWorkload } from '../lab/stack/lookups.ts';

const outageMs = 15_000;

export const diskFullScenario = usualScenario({
  name: 'disk-full',
  title: 'The replicated file system is full for 15 s',
  question: 'What do clients see when the disk is full, and do they continue once there is space again?',
  unsuited: skippedWhere((_targets, { stack, settings }) => {
    const isTwin = stack.twin !== undefined;
    // Skip twins unless they serve NFS or SMB, because other services may keep their data outside the
    // replicated file system.
    return isTwin && !['nfs-append', 'smb-append'].includes(mainWorkload(stack, settings).kind)
      ? 'lab can only fill the disk of a twin that serves NFS or SMB'
      : undefined;
  }),

  run: duringFault((server, stage) => {
    const { mountPoint } = stage.faultTargets().replication;
    return {
      fault: diskFull(mountPoint),
      forMs: outageMs,
      // Expect any stall from 0 to `outageMs`, because clients that overwrite allocated blocks do not stall
      // at all.
      window: { name: 'full', title: `${mountPoint} of ${server} is full`, outageMs, minOutageMs: 0 },
    };
  }),
});
