import { readFileSync } from 'node:fs';
import type { NightDocument } from '../reports/night/json.ts';
import { writeResults } from './results-page.ts';
import { changedVerdicts, resultsIn, resultsOf } from './results-tables.ts';

/**
 * In these cells, it depends on chance whether the stall is within its budget, e.g. on which packets are
 * lost.
 */
const cellsWithRandomStalls = ['pacemaker-nfs/lossy-replication'];

/**
 * Returns the cells whose verdict in this night is not the one on the page. The page gets the new figures
 * only if there is none. A verdict that changed by chance does not count, and the page keeps that cell as it
 * is.
 */
export async function checkVerdicts(page: string, night: NightDocument) {
  const shown = resultsIn(readFileSync(page, 'utf8'));
  const measured = resultsOf(night);
  const keys = night.cells.map(({ cell }) => cell.key);
  const decidedByChance = night.cells.filter(isDecidedByChance).map(({ cell }) => cell.key);
  const changed = changedVerdicts(shown, measured, keys);
  const unexpected = changed.filter(({ key }) => !decidedByChance.includes(key));
  if (unexpected.length > 0) return unexpected;

  const results = new Map([...shown, ...measured]);
  for (const { key, was } of changed) results.set(key, was);
  await writeResults(page, results);
  return [];
}

/** Any other problem of such a cell, e.g. a lost write or a run that broke, is not chance. */
function isDecidedByChance({ cell, runs }: NightDocument['cells'][number]): boolean {
  if (!cellsWithRandomStalls.includes(cell.key)) return false;
  const run = runs.find(({ outcome }) => outcome === 'measured')?.summary;
  if (run === undefined || run === null || run.verdict === 'unknown') return false;
  return run.failed.every(({ name }) => name === 'stall-within-budget');
}
