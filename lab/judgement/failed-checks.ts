import { harmfulErrors } from '../results/client-errors.ts';
import type { Rules } from '../results/judgement.ts';
import type { RunSummary } from '../results/run-summary.ts';

/** The check that forbids losses. */
export const lossCheck = 'no-acknowledged-write-lost';
const lockCheck = 'locks-kept';
const errorCheck = 'no-failed-operation';
const overlapCheck = 'never-two-active';
const stallCheck = 'stall-within-budget';

export function lossOf({ lost, damaged }: Pick<RunSummary, 'lost' | 'damaged'>): number {
  return (lost ?? 0) + (damaged ?? 0);
}

/** Returns true for a loss that is so small that no accepted run could have seen it. */
export function wasUnseen(run: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    run.unseenLoss === 0 &&
    history.length > 0 &&
    history.every(({ unseenLoss }) => lossOf(run) <= unseenLoss && unseenLoss > 0)
  );
}

/** The same for a time with two active servers. */
export function wasIgnored({ overlapMs }: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    overlapMs > 0 &&
    history.length > 0 &&
    history.every(({ unseenOverlapMs }) => overlapMs <= unseenOverlapMs)
  );
}

/**
 * Returns the checks that an accepted run fails by the rules of this release. Older ones let runs pass in which clients lost locks or
 * writes, or got errors, or had larger budgets; compared with them, every run of an unchanged cluster would be a regression.
 * @param budgets of tonight's runs, for each window
 */
export function failedByNow(run: RunSummary, budgets: readonly number[]): string[] {
  const { errors, lock } = run;
  const stalls = [run.stallSeconds, ...run.windows.map(({ stallSeconds }) => stallSeconds)];
  // A summary does not tell whether the scenario filled the disk.
  const workload = 'smb.mount' in run.settings ? 'smb-append' : undefined;
  const harm = harmfulErrors(errors, { lock, diskWasFull: true, workload });
  return [
    ...new Set([
      ...failedChecks(run),
      ...(lossOf(run) > 0 ? [lossCheck] : []),
      ...(Object.keys(harm).length > 0 ? [errorCheck] : []),
      ...(lock === 'lost' ? [lockCheck] : []),
      ...(stalls.some((seconds, i) => (seconds ?? 0) > (budgets[i] ?? Infinity)) ? [stallCheck] : []),
    ]),
  ];
}

/**
 * Returns the failed checks of tonight's run that can be compared: not that of locks if no accepted run tested them, nor that of errors
 * if `nightly.yaml` ignores them, nor a loss or an overlap that accepted runs could not see.
 */
export function comparableFails(
  run: RunSummary,
  history: readonly RunSummary[],
  { ignoredErrors }: Pick<Rules, 'ignoredErrors'>,
): string[] {
  const skipped = [
    ...(history.some(({ lock }) => lock !== null) ? [] : [lockCheck]),
    ...(Object.keys(run.errors).every((name) => ignoredErrors.includes(name)) ? [errorCheck] : []),
    ...(wasUnseen(run, history) ? [lossCheck] : []),
    ...(wasIgnored(run, history) ? [overlapCheck] : []),
  ];
  return failedChecks(run).filter((name) => !skipped.includes(name));
}

function failedChecks({ failed }: RunSummary): string[] {
  return failed.flatMap(({ name, verdict }) => (verdict === 'fail' ? [name] : []));
}
