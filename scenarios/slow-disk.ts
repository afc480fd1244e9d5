import { slowDisk } from '../lab/faults/slow-disk.ts';
import { skipIfNoReplicatedWrites } from './parts/skip-reasons.ts';
import { duringFault } from './parts/recovery.ts';
import { checksWithoutTakeover, usualScenario } from './parts/usual-checks.ts';

const latencyMs = 1000;
const forMs = 40_000;

export const slowDiskScenario = usualScenario({
  name: 'slow-disk',
  title: `For ${forMs / 1000} s, each request to the disk of the active server takes ${latencyMs / 1000} s`,
  question: 'Does a slow disk only delay writes, or do monitors time out and move the service?',
  unsuited: skipIfNoReplicatedWrites,
  checks: checksWithoutTakeover,

  run: duringFault((server, stage) => ({
    fault: slowDisk(stage.faultTargets().replication.backingDisk, latencyMs),
    forMs,
    // Expect a stall between `minOutageMs` and `outageMs`. One write needs many disk requests: data, journal,
    // metadata and flushes.
    window: {
      name: 'slow',
      title: `the disk of ${server} is slow`,
      outageMs: 15 * latencyMs,
      minOutageMs: 0,
    },
  })),
});
