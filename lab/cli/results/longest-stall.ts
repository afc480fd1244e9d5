import { repairWindow } from '../../results/clients/final-repair.ts';
import { worstOf } from '../../results/record.ts';
import type { RunSummary } from '../../results/run-summary.ts';

/**
 * Returns the longest stall of all windows of a run. A stall that went on into lab's final repair is given
 * until then.
 */
export function longestStallOf(run: RunSummary): string {
  const seconds = worstOf([run, ...run.windows])?.stallSeconds ?? null;
  if (seconds === null) return '-';
  const hasSteppedIn =
    run.phases.some(({ name }) => name === 'open') && run.windows[0]?.name === repairWindow;
  return hasSteppedIn ? `> ${(run.stallSeconds ?? 0).toFixed(1)} s` : `${seconds.toFixed(1)} s`;
}
