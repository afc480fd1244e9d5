import { failedStallCheck } from '../explain/main-outage.ts';
import { phaseLabel } from '../results/phases.ts';
import { hasLoss, worstOf, type RunRecord } from '../results/record.ts';
import type { Saving } from './saving.ts';
import { savingsOf } from './savings.ts';

/**
 * Returns the one change that a short report suggests for the longest stall.
 * @param hasStory true if the report also tells the story of an outage
 */
export function bestSaving(record: RunRecord, hasStory: boolean): Saving | undefined {
  const window = worstOf(record.windows);
  if (window === undefined || wouldDistract(record)) return undefined;
  const stallSeconds = window.stallSeconds ?? 0;
  const savings = savingsOf(record);
  // Some advice cannot be tried with --set. It comes first only if its phase took most of the stall.
  const mainPhase = window.phases.find(({ seconds }) => (seconds ?? 0) > 0.6 * stallSeconds);
  const mainLabel = mainPhase && phaseLabel(mainPhase.name);
  const forMainPhase = savings.find(({ advice, phase }) => advice.set === undefined && phase === mainLabel);
  if (forMainPhase !== undefined) return forMainPhase;
  const minSeconds = stallSeconds * smallestShareToSave(record, hasStory);
  return savings.find((each) => each.window === window.name && (each.savesSeconds ?? 0) >= minSeconds);
}

/**
 * Advice on the stall must not stand in for the remedy of a failure. So it is left out if data was lost, or if
 * the run has failed for something else than its stall.
 */
function wouldDistract(record: RunRecord): boolean {
  const hasFailed = record.checks.some(({ verdict }) => verdict === 'fail');
  return hasLoss(record.clients) || (hasFailed && !failedStallCheck(record));
}

/** A small saving would distract from a story, or from a stall that exceeded its limit. */
function smallestShareToSave(record: RunRecord, hasStory: boolean): number {
  if (hasStory) return 0.25;
  return failedStallCheck(record) ? 0.1 : 0;
}
