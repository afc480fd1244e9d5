import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';

export const lossCheck = 'no-acknowledged-write-lost';
export const lockCheck = 'locks-kept';
export const errorCheck = 'no-failed-operation';
export const stallCheck = 'stall-within-budget';

/** A check that failed in a run which a person has accepted. */
export interface AcceptedFailure {
  check: string;
  run: RunSummary;
}

/**
 * Returns the checks that a run failed. Lost writes and a lost lock always count, because the report shows them
 * even if the scenario had no check for them.
 */
export function harmsOf(run: RunSummary): string[] {
  const harms = new Set(run.failed.filter(({ verdict }) => verdict === 'fail').map(({ name }) => name));
  if (lossOf(run) > 0) harms.add(lossCheck);
  if (run.lock === 'lost') harms.add(lockCheck);
  return [...harms];
}

export function runsFailing(runs: readonly RunSummary[], check: string): RunSummary[] {
  return runs.filter((run) => harmsOf(run).includes(check));
}
