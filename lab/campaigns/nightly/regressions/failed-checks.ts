import { harmfulErrors } from '../../../results/clients/client-errors.ts';
import type { Rules } from '../../../results/nights/judgement.ts';
import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';

export const lossCheck = 'no-acknowledged-write-lost';
export const lockCheck = 'locks-kept';
export const errorCheck = 'no-failed-operation';
export const stallCheck = 'stall-within-budget';
const overlapCheck = 'never-two-active';

/**
 * Old writers could miss a few lost writes (`unseenLoss`). True if this run has the new writer, and the
 * accepted runs could have missed its loss.
 */
export function wasUndetectable(run: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    run.unseenLoss === 0 &&
    history.length > 0 &&
    history.every(({ unseenLoss }) => lossOf(run) <= unseenLoss && unseenLoss > 0)
  );
}

/**
 * Returns true if two servers were active for so short a time that all accepted runs would have ignored it.
 */
export function wasOverlapIgnored({ overlapMs }: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    overlapMs > 0 &&
    history.length > 0 &&
    history.every(({ unseenOverlapMs }) => overlapMs <= unseenOverlapMs)
  );
}

/**
 * Returns the checks that an accepted run would fail under the current rules. Older versions of `lab` had
 * larger budgets, and let a run pass despite lost locks, lost writes or client errors. Without this, an
 * unchanged cluster would seem to have regressed.
 */
export function failedUnderCurrentRules(
  run: RunSummary,
  tonight: readonly RunSummary[],
  rules: Rules,
): string[] {
  // Budgets follow from the settings, so tonight's budgets do not apply to this run if a setting has changed
  // since.
  const isUnchanged = ({ settings }: RunSummary): boolean =>
    Object.entries(run.settings).every(([name, value]) => (settings[name] ?? value) === value);
  const budgets = tonight.find(isUnchanged)?.budgets ?? [];
  const { errors, lock } = run;
  const stalls = [run.stallSeconds, ...run.windows.map(({ stallSeconds }) => stallSeconds)];
  // Connection errors are harmful on NFS and SMB, but not on HTTP. A summary does not name the kind of
  // client, so infer it: SMB has the setting smb.mount, and only NFS has a result in `lock`.
  const workload = 'smb.mount' in run.settings ? 'smb-append' : undefined;
  // A summary also does not show whether the scenario filled the disk, so assume that it did, and excuse
  // "disk full" errors.
  const harmful = harmfulErrors(errors, { lock, diskWasFull: true, workload });
  return [
    ...failedChecks(run),
    ...(lossOf(run) > 0 ? [lossCheck] : []),
    ...(Object.keys(harmful).length > 0 ? [errorCheck] : []),
    ...(lock === 'lost' ? [lockCheck] : []),
    ...(stalls.some((seconds, i) => (seconds ?? 0) > (budgets[i] ?? Infinity)) ? [stallCheck] : []),
  ].filter((name) => name !== errorCheck || !hasOnlyIgnoredErrors(run, rules));
}

/**
 * Returns the failed checks of tonight's run, except those that cannot be compared with the history:
 * - the lock check, if no accepted run tested locks;
 * - the error check, if `nightly.yaml` ignores all of the run's errors;
 * - the loss and overlap checks, if the loss or overlap is too small for the accepted runs to have detected
 *   it.
 */
export function comparableFails(run: RunSummary, history: readonly RunSummary[], rules: Rules): string[] {
  const skipped = [
    ...(history.some(({ lock }) => lock !== null) ? [] : [lockCheck]),
    ...(hasOnlyIgnoredErrors(run, rules) ? [errorCheck] : []),
    ...(wasUndetectable(run, history) ? [lossCheck] : []),
    ...(wasOverlapIgnored(run, history) ? [overlapCheck] : []),
  ];
  return failedChecks(run).filter((name) => !skipped.includes(name));
}

const hasOnlyIgnoredErrors = ({ errors }: RunSummary, { ignoredErrors }: Rules): boolean =>
  Object.keys(errors).every((name) => ignoredErrors.includes(name));

export function failedChecks({ failed }: RunSummary): string[] {
  return failed.flatMap(({ name, verdict }) => (verdict === 'fail' ? [name] : []));
}
