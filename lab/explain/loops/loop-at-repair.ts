import { finalRepairMs } from '../../results/clients/final-repair.ts';
import type { RunRecord } from '../../results/record.ts';
import type { Period } from '../../results/events/timeline.ts';
import { hasEnded, isLabAction, loopIn } from './loops.ts';

/**
 * If the service was restarting again and again when lab began its final repair, returns the time from the
 * first restart to that repair. Clients may get a write through now and then, so their stalls do not show
 * such an outage.
 */
export function loopUntilRepair(record: RunRecord): Period | undefined {
  const repairMs = finalRepairMs(record);
  if (repairMs === undefined) return undefined;
  const earlier = record.events.filter(
    (event) => event.atMs < repairMs || (event.atMs === repairMs && !isLabAction(event)),
  );
  const sinceLastStep = earlier.slice(earlier.findLastIndex(isLabAction) + 1);
  // Only the run itself knew how often the cluster manager retries.
  const wasRecognised = sinceLastStep.some(({ kind }) => kind === 'repeats');
  const loop = wasRecognised ? loopIn(sinceLastStep) : undefined;
  if (loop === undefined || !loop.interruptsService || hasEnded(loop, repairMs)) return undefined;
  return { startMs: loop.timesMs[0] ?? repairMs, endMs: repairMs };
}
