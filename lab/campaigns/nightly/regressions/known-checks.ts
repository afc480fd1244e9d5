import type { NightFinding, Rules } from '../../../results/nights/judgement.ts';
import type { KnownFailure } from '../../../results/nights/known-failure.ts';
import type { Night } from '../../../results/nights/night.ts';
import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { counted } from '../../../util/text/counted.ts';
import {
  errorCheck,
  harmsOf,
  lockCheck,
  lossCheck,
  runsFailing,
  stallCheck,
  type AcceptedFailure,
} from './failed-checks.ts';
import { haveSameSettings, idsOf, type CellFigures } from './night-figures.ts';

/** What decides whether the failed checks of a cell are known. */
interface Knowledge {
  figures: CellFigures;
  accepted: readonly AcceptedFailure[];
  night: Night;
  rules: Rules;
}

/** A check, and tonight's runs that failed it. */
interface FailedCheck {
  check: string;
  runs: RunSummary[];
}

/**
 * Judges the checks that failed tonight. A failure is known only if the built-in stack lists it, or a person has
 * accepted it with the same settings. Any other is a regression, with or without a baseline.
 */
export function judgeChecks(knowledge: Knowledge): {
  findings: NightFinding[];
  knownFailures: KnownFailure[];
} {
  const failed = failedChecksOf(knowledge);
  const builtIn = failed.filter((each) => isBuiltIn(each, knowledge));
  const accepted = failed.filter((each) => !builtIn.includes(each) && isAccepted(each, knowledge));
  const unexpected = failed.filter((each) => !builtIn.includes(each) && !accepted.includes(each));

  const isByChance = knowledge.figures.cell.builtInFailure?.byChance === true;
  const builtInReason = isByChance ? 'known to happen by chance on this stack' : 'known for this stack';
  return {
    findings: [
      ...unexpected.map((each) => regressionOf(each, knowledge)),
      ...accepted.flatMap((each) => intermittentNotice(each, knowledge.figures)),
    ],
    knownFailures: [
      ...knownFailureOf('built-in', builtIn, builtInReason),
      ...knownFailureOf('baseline', accepted, 'accepted'),
    ],
  };
}

/** The runs that are judged. A failure on another kind of host counts too, because it needs no comparison. */
function judgedRuns({ runs, otherHost }: CellFigures): RunSummary[] {
  return [...runs, ...otherHost];
}

function failedChecksOf({ figures, rules }: Knowledge): FailedCheck[] {
  const all = judgedRuns(figures);
  const counts = (check: string, run: RunSummary): boolean => {
    // `judgeLoss` judges the writes that are counted as lost.
    if (check === lossCheck) return lossOf(run) === 0;
    return check !== errorCheck || !hasOnlyIgnoredErrors(run, rules);
  };
  return [...new Set(all.flatMap(harmsOf))]
    .sort()
    .map((check) => ({ check, runs: runsFailing(all, check).filter((run) => counts(check, run)) }))
    .filter(({ runs }) => runs.length > 0);
}

function hasOnlyIgnoredErrors(run: RunSummary, { ignoredErrors }: Rules): boolean {
  const names = errorNamesOf([run]);
  return names.length > 0 && names.every((name) => ignoredErrors.includes(name));
}

function isBuiltIn(failed: FailedCheck, { figures, night, rules }: Knowledge): boolean {
  const { checks = [], errors = [] } = figures.cell.builtInFailure ?? {};
  // The list knows nothing about a limit that the user has set.
  if (failed.check === stallCheck && night.maxStallSeconds !== undefined) return false;
  return checks.includes(failed.check) && newErrorsOf(failed, errors, rules).length === 0;
}

function isAccepted(failed: FailedCheck, knowledge: Knowledge): boolean {
  if (acceptedRunsOf(failed, knowledge).length === 0) return false;
  return newErrorsOf(failed, knownErrorsOf(failed, knowledge), knowledge.rules).length === 0;
}

/** Returns the runs with tonight's settings in which a person has accepted that this check fails. */
function acceptedRunsOf({ check, runs }: FailedCheck, { accepted }: Knowledge): RunSummary[] {
  return accepted
    .filter((each) => each.check === check)
    .map(({ run }) => run)
    .filter((run) => runs.every((tonight) => haveSameSettings(tonight, run)));
}

function knownErrorsOf(failed: FailedCheck, knowledge: Knowledge): string[] {
  const listed = knowledge.figures.cell.builtInFailure?.errors ?? [];
  return [...listed, ...errorNamesOf(acceptedRunsOf(failed, knowledge))];
}

/** The check for errors is known only for the same errors. Otherwise a known EIO would cover a new ESTALE. */
function newErrorsOf({ check, runs }: FailedCheck, known: readonly string[], rules: Rules): string[] {
  if (check !== errorCheck) return [];
  return errorNamesOf(runs).filter((name) => !known.includes(name) && !rules.ignoredErrors.includes(name));
}

function errorNamesOf(runs: readonly RunSummary[]): string[] {
  return [...new Set(runs.flatMap(({ errors }) => Object.keys(errors)))].sort();
}

function regressionOf(failed: FailedCheck, knowledge: Knowledge): NightFinding {
  const { check, runs } = failed;
  const share = `${runs.length} of ${counted(judgedRuns(knowledge.figures).length, 'run')}`;
  const message = `${failureText(failed, knowledge)} in ${share}; ${whyNotKnown(failed, knowledge)}`;
  const kind = check === lockCheck ? 'lost-lock' : 'verdict-rate';
  return { kind, weight: 'regression', message, runs: idsOf(runs) };
}

function failureText(failed: FailedCheck, knowledge: Knowledge): string {
  if (failed.check === lockCheck) return 'a client lost its NFS lock';
  const errors = newErrorsOf(failed, knownErrorsOf(failed, knowledge), knowledge.rules);
  return errors.length === 0 ? `${failed.check} failed` : `${failed.check} failed with ${errors.join(', ')}`;
}

function whyNotKnown(failed: FailedCheck, knowledge: Knowledge): string {
  const { history } = knowledge.figures;
  const wasAccepted = knowledge.accepted.some(({ check }) => check === failed.check);
  if (wasAccepted && acceptedRunsOf(failed, knowledge).length === 0)
    return 'this failure was accepted only with other settings';
  if (wasAccepted) return 'it was accepted only with other errors';
  if (history.length === 0) return 'nobody has accepted this failure';
  const earlier = runsFailing(history, failed.check).length;
  if (earlier === 0) return `this happened in none of ${counted(history.length, 'accepted run')}`;
  return `this also happened in ${earlier} of ${counted(history.length, 'earlier run')}, but nobody has accepted it`;
}

/** Returns a notice with the rates of an accepted failure that does not occur in every run. */
function intermittentNotice({ check, runs }: FailedCheck, figures: CellFigures): NightFinding[] {
  // A summary's `failed` includes the unknown checks.
  const isUnknown = ({ failed }: RunSummary): boolean =>
    failed.some(({ name, verdict }) => name === check && verdict === 'unknown');
  const earlier = figures.withSameSettings.filter((run) => !isUnknown(run));
  const failedEarlier = runsFailing(earlier, check).length;
  if (failedEarlier === 0 || failedEarlier === earlier.length) return [];
  const message =
    `${check} failed in ${runs.length} of ${counted(judgedRuns(figures).length, 'run')}; ` +
    `it also failed in ${failedEarlier} of ${counted(earlier.length, 'accepted run')}`;
  return [{ kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(runs) }];
}

function knownFailureOf(
  source: KnownFailure['source'],
  failed: readonly FailedCheck[],
  reason: string,
): KnownFailure[] {
  if (failed.length === 0) return [];
  const checks = failed.map(({ check }) => check);
  const runs = [...new Set(failed.flatMap((each) => idsOf(each.runs)))];
  return [{ kind: 'failed-check', source, checks, message: `${checks.join(', ')} failed (${reason})`, runs }];
}
