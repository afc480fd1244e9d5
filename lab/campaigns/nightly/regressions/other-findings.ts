import type { NightFinding, Rules } from '../../../results/judgement.ts';
import { hasLoss, lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import type { Night } from '../../../results/night.ts';
import { counterpart, type CellFigures } from './night-figures.ts';
import { fisherHigher } from './small-samples.ts';
import { counted, listed } from '../../../util/counted.ts';
import { secondsText } from './words.ts';
import { harmfulErrors } from '../../../results/client-errors.ts';

type Weight = NightFinding['weight'];

const lossCheck = 'no-acknowledged-write-lost';
const lockCheck = 'locks-kept';
const errorCheck = 'no-failed-operation';
const overlapCheck = 'never-two-active';
const stallCheck = 'stall-within-budget';

/**
 * Lost writes are a regression. In a deliberate split brain, they are a regression only if no accepted run lost any.
 * If an accepted run lost N writes and still got the verdict `pass` from an older `lab`, a loss of up to 2 N gets only a notice.
 */
export function lostWrites(figures: CellFigures, rules: Rules): NightFinding[] {
  const { runs, unknown, otherHost, broken, history } = figures;
  const all = [...runs, ...unknown, ...otherHost, ...broken.flatMap(({ summary }) => summary ?? [])];
  const withLoss = all.filter(lossOf);
  if (withLoss.length === 0) return [];
  const notice = (suffix: string): NightFinding[] => [lossFinding(withLoss, 'notice', suffix)];
  if (withLoss.every((run) => wasUndetectable(run, history)))
    return notice('; the NFS writer of the accepted runs could not detect such a small loss');
  const unintended = withLoss.filter(
    ({ failed, lossExpected }) => !lossExpected && failed.some(({ name }) => name === lossCheck),
  );
  const lossThatPassed = Math.max(0, ...history.filter(({ verdict }) => verdict === 'pass').map(lossOf));
  const isTolerated = unintended.every((run) => lossOf(run) <= 2 * lossThatPassed);
  if (unintended.length > 0 && !isTolerated) return [lossFinding(unintended, 'regression', '')];
  if (unintended.length > 0) return notice('; an accepted run passed despite a loss');
  if (hasLoss(history)) return [];
  if (history.length < rules.leastHistory) return notice(', which this scenario may cause');
  return [lossFinding(withLoss, 'regression', `; none in ${counted(history.length, 'accepted run')}`)];
}

function lossFinding(runs: readonly RunSummary[], weight: Weight, suffix: string): NightFinding {
  const writes = (['lost', 'damaged'] as const).flatMap((how) => {
    const total = runs.reduce((sum, run) => sum + (run[how] ?? 0), 0);
    return total > 0 ? `${counted(total, 'acknowledged write')} ${how}` : [];
  });
  const message = `${writes.join(', ')} in ${counted(runs.length, 'run')}${suffix}`;
  return { kind: 'lost-write', weight, message, runs: idsOf(runs) };
}

/** Returns a notice if two servers were active so briefly that the older `lab` of the accepted runs would have ignored it. */
export function brieflyTwoActive({ runs, history }: CellFigures): NightFinding[] {
  const short = runs.filter((run) => wasOverlapIgnored(run, history));
  if (short.length === 0) return [];
  const ms = Math.round(Math.max(...short.map(({ overlapMs }) => overlapMs)));
  const message = `two servers were active for ${ms} ms in ${counted(short.length, 'run')}; the older lab that made the accepted runs ignored such short overlaps`;
  return [{ kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(short) }];
}

/** Reports runs in which a client lost its lock, unless that also happened in an accepted run. */
export function lostLocks({ runs, history }: CellFigures, rules: Rules): NightFinding[] {
  const withLoss = runs.filter(({ lock }) => lock === 'lost');
  if (withLoss.length === 0 || history.some(({ lock }) => lock === 'lost')) return [];
  const kept = history.filter(({ lock }) => lock === 'kept').length;
  const message = `a client lost its NFS lock in ${withLoss.length} of ${counted(runs.length, 'run')}`;
  const finding = (weight: Weight, suffix: string): NightFinding[] => [
    { kind: 'lost-lock', weight, message: `${message}${suffix}`, runs: idsOf(withLoss) },
  ];
  if (kept >= rules.leastHistory) return finding('regression', `; none in ${counted(kept, 'accepted run')}`);
  if (kept === 0) return finding('notice', history.length === 0 ? '' : '; not checked in accepted runs');
  return finding('notice', `; checked in only ${counted(kept, 'accepted run')}`);
}

/** Reports client errors that did not occur in any accepted run. */
export function newErrors({ runs, history }: CellFigures, rules: Rules): NightFinding[] {
  if (history.length < rules.leastHistory) return [];
  const known = new Set([...rules.ignoredErrors, ...history.flatMap(({ errors }) => Object.keys(errors))]);
  const names = new Set(runs.flatMap(({ errors }) => Object.keys(errors)).filter((name) => !known.has(name)));
  return [...names].sort().map((name) => {
    const affected = runs.filter(({ errors }) => errors[name] !== undefined);
    const operations = affected.reduce((sum, { errors }) => sum + (errors[name] ?? 0), 0);
    return {
      kind: 'new-error',
      weight: 'regression',
      message:
        `clients got ${name} for ${counted(operations, 'operation')} in ${affected.length} of ${counted(runs.length, 'run')}; ` +
        `none in ${counted(history.length, 'accepted run')}`,
      runs: idsOf(affected),
    };
  });
}

/**
 * Finds checks that fail for the first time, and runs that fail more often than before.
 * @param level accepted probability of a false alarm
 */
export function failureRateFindings(
  { runs, history, isVirtual }: CellFigures,
  level: number,
  rules: Rules,
): NightFinding[] {
  if (history.length < rules.leastHistory || runs.length === 0) return [];
  const failsOf = (run: RunSummary): string[] => comparableFails(run, history, rules);
  const fails = runs.filter((run) => run.verdict === 'fail' && failsOf(run).length > 0);
  const oldFailures = history.map((run) => failedUnderCurrentRules(run, runs, rules));
  const failedBefore = oldFailures.filter((names) => names.length > 0).length;
  const failedChecksBefore = new Set(oldFailures.flat());
  const newChecks = new Set(fails.flatMap(failsOf).filter((name) => !failedChecksBefore.has(name)));
  // Do not list the loss check by name, because `lostWrites` already describes the loss.
  newChecks.delete(lossCheck);
  const rates =
    `${fails.length} of ${counted(runs.length, 'run')} failed, ` +
    `compared with ${failedBefore} of ${counted(history.length, 'accepted run')}`;
  if (newChecks.size > 0 || (fails.length > 0 && failedBefore === 0)) {
    const shown = fails.filter(
      (run) => failedBefore === 0 || failsOf(run).some((name) => newChecks.has(name)),
    );
    const which = newChecks.size === 0 ? '' : `; failed for the first time: ${listed([...newChecks].sort())}`;
    return [{ kind: 'verdict-rate', weight: 'regression', message: `${rates}${which}`, runs: idsOf(shown) }];
  }
  const now = { failed: fails.length, of: runs.length };
  const accepted = { failed: failedBefore, of: history.length };
  // In virtual time, compare only runs that have an accepted counterpart.
  const comparedRuns = fails.filter((run) => !isVirtual || counterpart(history, run));
  const moreOften = [...new Set(comparedRuns.flatMap(failsOf))].filter((check) => {
    const timesTonight = comparedRuns.filter((run) => failsOf(run).includes(check)).length;
    const timesBefore = oldFailures.filter((names) => names.includes(check)).length;
    const pValue = fisherHigher({ ...now, failed: timesTonight }, { ...accepted, failed: timesBefore });
    // In real time, the increase must be significant. Each check gets an equal share of `level` (Bonferroni).
    return isVirtual ? timesTonight > timesBefore : pValue <= level / failedChecksBefore.size;
  });
  const which = moreOften.length === 0 ? '' : `; failed more often: ${listed(moreOften)}`;
  if (moreOften.length > 0 || fisherHigher(now, accepted) <= level)
    return [{ kind: 'verdict-rate', weight: 'regression', message: `${rates}${which}`, runs: idsOf(fails) }];
  if (fisherHigher(accepted, now) <= level)
    return [{ kind: 'verdict-rate', weight: 'improvement', message: rates, runs: idsOf(runs) }];
  const wouldFailNow = history.filter(({ verdict }, i) => verdict === 'pass' && oldFailures[i]?.length !== 0);
  return stricterRulesNotice(fails, wouldFailNow.length);
}

/** Returns a notice for failed runs if accepted runs that passed at the time would also fail under today's rules. */
function stricterRulesNotice(fails: readonly RunSummary[], wouldFailNow: number): NightFinding[] {
  if (fails.length === 0 || wouldFailNow === 0) return [];
  const message =
    `${counted(fails.length, 'run')} failed because the rules are stricter now, not because of the cluster: ` +
    `${counted(wouldFailNow, 'accepted run')} that passed would fail, too`;
  return [{ kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(fails) }];
}

export function outsidePrediction({ runs }: CellFigures): NightFinding[] {
  const outside = runs.flatMap(({ id, stallSeconds, predicted }) => {
    if (stallSeconds === null || predicted === null) return [];
    const { fromSeconds, toSeconds } = predicted;
    const within = stallSeconds >= fromSeconds && stallSeconds <= toSeconds;
    return within ? [] : [{ id, stallSeconds, fromSeconds, toSeconds }];
  });
  const [first] = outside;
  if (first === undefined) return [];
  const message =
    `${outside.length} of ${counted(runs.length, 'run')} outside the prediction, e.g. ` +
    `${secondsText(first.stallSeconds)} instead of ${secondsText(first.fromSeconds)} to ${secondsText(first.toSeconds)}`;
  return [{ kind: 'outside-prediction', weight: 'notice', message, runs: idsOf(outside) }];
}

/**
 * Returns the checks that are unknown in all of tonight's runs, and in no accepted run. Comparing verdicts would miss them in a
 * cell that always fails, because its verdict stays `fail`. (A summary's `failed` includes the unknown checks.)
 */
export function newlyUnknownChecks({ runs, history }: CellFigures): string[] {
  const unknownIn = ({ failed }: RunSummary): string[] =>
    failed.flatMap(({ name, verdict }) => (verdict === 'unknown' ? name : []));
  const isNew = (name: string): boolean => history.length > 0 && !history.flatMap(unknownIn).includes(name);
  const [first = [], ...others] = runs.map(unknownIn);
  return first.filter((name) => isNew(name) && others.every((names) => names.includes(name)));
}

/** Returns a notice for each group of runs that have no usable result. */
export function infrastructureNotices(figures: CellFigures): NightFinding[] {
  const { broken, unknown, otherHost, missingRecords } = figures;
  const finding = (message: string, runs: string[]): NightFinding[] =>
    runs.length === 0 ? [] : [{ kind: 'infrastructure', weight: 'notice', message, runs }];
  const [why] = broken.flatMap(({ summary }) => summary?.broken ?? []);
  return [
    ...finding(
      `${counted(broken.length, 'infrastructure failure')}${why === undefined ? '' : `: ${why}`}`,
      broken.map(({ run }) => run),
    ),
    ...finding(`${counted(unknown.length, 'run')} with the verdict unknown`, idsOf(unknown)),
    ...newlyUnknownChecks(figures).flatMap((name) => finding(`${name} is now unknown`, idsOf(figures.runs))),
    ...finding(
      `${counted(otherHost.length, 'run')} on another kind of host (${String(otherHost[0]?.hostClass)}) not compared`,
      idsOf(otherHost),
    ),
    ...finding(
      `the records of ${counted(missingRecords.length, 'run')} are missing or unreadable`,
      missingRecords,
    ),
  ];
}

export function notRun(figures: CellFigures, night: Night): NightFinding[] {
  const { cell, runs, unknown, otherHost, missingRecords } = figures;
  const missing = cell.repeats - runs.length - unknown.length - otherHost.length - missingRecords.length;
  if (missing <= 0) return [];
  const reasons = new Set(night.leftOut.flatMap((each) => (each.cell === cell.key ? each.why : [])));
  const why = reasons.size === 0 ? '' : `: ${[...reasons].join('; ')}`;
  const message = `${missing} of ${counted(cell.repeats, 'run')} not measured${why}`;
  return [{ kind: 'not-run', weight: 'notice', message, runs: [] }];
}

function idsOf(runs: readonly { id: string }[]): string[] {
  return runs.map(({ id }) => id);
}

/** Old writers could miss a few lost writes (`unseenLoss`). True if this run has the new writer, and the accepted runs could have missed its loss. */
function wasUndetectable(run: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    run.unseenLoss === 0 &&
    history.length > 0 &&
    history.every(({ unseenLoss }) => lossOf(run) <= unseenLoss && unseenLoss > 0)
  );
}

/** Returns true if two servers were active for so short a time that all accepted runs would have ignored it. */
function wasOverlapIgnored({ overlapMs }: RunSummary, history: readonly RunSummary[]): boolean {
  return (
    overlapMs > 0 &&
    history.length > 0 &&
    history.every(({ unseenOverlapMs }) => overlapMs <= unseenOverlapMs)
  );
}

/**
 * Returns the checks that an accepted run would fail under the current rules. Older versions of `lab` had larger budgets, and
 * let a run pass despite lost locks, lost writes or client errors. Without this, an unchanged cluster would seem to have regressed.
 */
function failedUnderCurrentRules(run: RunSummary, tonight: readonly RunSummary[], rules: Rules): string[] {
  // Budgets follow from the settings, so tonight's budgets do not apply to this run if a setting has changed since.
  const isUnchanged = ({ settings }: RunSummary): boolean =>
    Object.entries(run.settings).every(([name, value]) => (settings[name] ?? value) === value);
  const budgets = tonight.find(isUnchanged)?.budgets ?? [];
  const { errors, lock } = run;
  const stalls = [run.stallSeconds, ...run.windows.map(({ stallSeconds }) => stallSeconds)];
  // Connection errors are harmful on NFS and SMB, but not on HTTP. A summary does not name the kind of client, so infer it: SMB has the
  // setting smb.mount, and only NFS has a result in `lock`.
  const workload = 'smb.mount' in run.settings ? 'smb-append' : undefined;
  // A summary also does not show whether the scenario filled the disk, so assume that it did, and excuse "disk full" errors.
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
 * - the loss and overlap checks, if the loss or overlap is too small for the accepted runs to have detected it.
 */
function comparableFails(run: RunSummary, history: readonly RunSummary[], rules: Rules): string[] {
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
