import { estimateOf, timesFrom } from '../../nightly/estimate.ts';
import { spoken } from '../../util/duration.ts';
import type { RunRecord } from '../../results/record.ts';
import { summaryOf } from '../../results/summarise.ts';
import type { LabSpec } from '../../run/spec.ts';
import type { Settings } from '../../stack.ts';
import { counted } from '../../util/counted.ts';
import type { Durations } from '../../util/durations.ts';

/**
 * Says how long a sweep takes.
 * @param cells its combinations of settings
 * @param earlier runs of this scenario on this stack
 */
export function sweepCost(
  cells: readonly { settings: Settings }[],
  { repeat, jobs }: { repeat: number; jobs: number },
  { stack, edition, scenario }: Pick<LabSpec, 'stack' | 'edition'> & { scenario: string },
  earlier: readonly RunRecord[],
  durations: Pick<Durations, 'expectedMs'>,
): string {
  const known = {
    ...timesFrom(durations),
    runs: earlier.map((record) => summaryOf(record, null)),
    isFrozen: () => false,
  };
  const estimates = cells.map(({ settings }) =>
    estimateOf({ stack: stack.name, edition, label: null, scenario, all: settings }, known),
  );
  const seconds = estimates.reduce((sum, each) => sum + each.provisionSeconds + repeat * each.runSeconds, 0);
  const runs = counted(cells.length * repeat, 'run');
  const basis = [...new Set(estimates.map(({ from }) => from))].join('; ');
  return `${counted(cells.length, 'combination')}, ${runs}${jobs === 1 ? '' : `, ${jobs} at a time`}: about ${spoken(seconds / jobs)} (estimated from ${basis})`;
}
