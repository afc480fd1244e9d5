import { trials } from '../lab/advice/trials.ts';
import { recordsOf } from './advice/run-series.ts';
import { meanOf } from './advice/series.ts';
import type { BenchRow } from './row.ts';

/**
 * Runs the series that test/fixtures/advice does not have, and compares all trials with the figures that
 * reports quote.
 */
export async function benchAdvice(): Promise<BenchRow[]> {
  const rows: BenchRow[] = [];
  for (const trial of trials) {
    const before = meanOf(await recordsOf({ ...trial, set: [] }), trial.measure);
    const after = meanOf(await recordsOf(trial), trial.measure);
    rows.push({
      what: `${trial.measure} with ${trial.set.join(' ')}`,
      measured: `${before.toFixed(1)} -> ${after.toFixed(1)}`,
      goal: `${trial.before} -> ${trial.after}`,
      ratio: (after / before).toFixed(2),
    });
  }
  return rows;
}
