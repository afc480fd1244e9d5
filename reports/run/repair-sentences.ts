import {
  finalRepairMs,
  secondsUntilRepair,
  stallsUntilRepair,
} from '../../lab/results/clients/final-repair.ts';
import type { RunRecord, Window } from '../../lab/results/record.ts';
import { gapsOfRun } from '../../lab/results/clients/stalls-outside-windows.ts';
import { loopUntilRepair } from '../../lab/explain/loops/loop-at-repair.ts';
import { shortSeconds } from '../../lab/results/figures.ts';
import { moment } from '../shared/figures.ts';

/**
 * Says when lab stepped in during an outage, and what its repair achieved; empty if no client was waiting for
 * it.
 */
export function steppedInSentence(record: RunRecord): string {
  const blocked = stallsUntilRepair(record);
  const [longest] = blocked;
  if (longest === undefined) return '';
  const repairMs = finalRepairMs(record) ?? longest.endMs;
  const steppedIn = `After ${shortSeconds(longest.seconds)}, lab stepped in to repair the cluster`;
  const wholeStalls = gapsOfRun(record).filter((gap) => secondsUntilRepair(record, gap) !== undefined);
  if (wholeStalls.some(({ open }) => open))
    return `${steppedIn}, but writes were still stalled at the end of the run.`;
  const laterMs = Math.max(...wholeStalls.map(({ endMs }) => endMs)) - repairMs;
  return `${steppedIn}; writes resumed ${shortSeconds(laterMs / 1000)} later.`;
}

/**
 * For a window whose stall went on during lab's repair, says how much of it the cluster was on its own;
 * otherwise empty.
 */
export function includesRepairSentence(window: Window, record: RunRecord): string {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  const seconds = stall && secondsUntilRepair(record, stall);
  if (seconds === undefined || window.endMs <= (finalRepairMs(record) ?? Infinity)) return '';
  return `lab stepped in after ${shortSeconds(seconds)} of it, so this is not the time that the cluster needs to recover.`;
}

/** Says what the cluster did again and again, and when lab stepped in; empty if it did not repeat itself. */
export function loopSentences(record: RunRecord): string[] {
  const loop = record.events.find(({ kind }) => kind === 'repeats');
  if (loop === undefined) return [];
  const repeated = `By ${moment(loop.atMs)} into the run, the cluster had repeated itself: ${loop.text}.`;
  // If clients were blocked at the repair, `steppedInSentence` gives its time.
  const untilRepair = stallsUntilRepair(record).length > 0 ? undefined : loopUntilRepair(record);
  if (untilRepair === undefined) return [repeated];
  const seconds = (untilRepair.endMs - untilRepair.startMs) / 1000;
  return [repeated, `After ${shortSeconds(seconds)} of that, lab stepped in to repair the cluster.`];
}
