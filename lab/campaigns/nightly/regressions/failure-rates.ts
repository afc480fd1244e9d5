import type { NightFinding, Rules } from '../../../results/nights/judgement.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { counted } from '../../../util/text/counted.ts';
import { harmsOf } from './failed-checks.ts';
import { idsOf, type CellFigures } from './night-figures.ts';
import { fisherHigher } from './small-samples.ts';

/**
 * Returns an improvement if significantly fewer runs fail than in the baseline.
 * @param level accepted probability of a false alarm
 */
export function fewerFailures({ runs, history }: CellFigures, level: number, rules: Rules): NightFinding[] {
  if (history.length < rules.leastHistory || runs.length === 0) return [];
  const tonight = rateOf(runs);
  const accepted = rateOf(history);
  if (fisherHigher(accepted, tonight) > level) return [];
  const message =
    `${tonight.failed} of ${counted(tonight.of, 'run')} failed, ` +
    `compared with ${accepted.failed} of ${counted(accepted.of, 'accepted run')}`;
  return [{ kind: 'verdict-rate', weight: 'improvement', message, runs: idsOf(runs) }];
}

function rateOf(runs: readonly RunSummary[]): { failed: number; of: number } {
  return { failed: runs.filter((run) => harmsOf(run).length > 0).length, of: runs.length };
}
