import type { NightFinding, Rules } from '../../../results/nights/judgement.ts';
import type { KnownFailure } from '../../../results/nights/known-failure.ts';
import type { Night } from '../../../results/nights/night.ts';
import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { counted } from '../../../util/text/counted.ts';
import { errorCheck, failedChecks, failedUnderCurrentRules, lossCheck, stallCheck } from './failed-checks.ts';
import { idsOf, type CellFigures } from './night-figures.ts';

/**
 * The checks that failed tonight, and are known to fail. The check for lost writes is never among them; see
 * `judgeLoss`.
 */
export interface KnownChecks {
  /** They are on the list of a built-in stack. */
  builtIn: string[];
  /** They failed in all accepted runs with these settings. */
  alwaysFailing: string[];
  /** They have both passed and failed in accepted runs with these settings. */
  intermittent: string[];
}

export function knownChecksOf(figures: CellFigures, night: Night, rules: Rules): KnownChecks {
  const { cell, runs, withSameSettings } = figures;
  const failedTonight = [...new Set(runs.flatMap(failedChecks))].filter((name) => name !== lossCheck).sort();
  const errorsTonight = errorNamesOf(runs).filter((name) => !rules.ignoredErrors.includes(name));
  // The check for errors is known only for the same errors. Otherwise a known EIO would cover a new ESTALE.
  const hasNoNewError = (check: string, knownErrors: readonly string[]): boolean =>
    check !== errorCheck || errorsTonight.every((name) => knownErrors.includes(name));

  const { checks: listedChecks = [], errors: listedErrors = [] } = cell.builtInFailure ?? {};
  const builtIn = failedTonight
    .filter((check) => listedChecks.includes(check) && hasNoNewError(check, listedErrors))
    // The list knows nothing about a limit that the user has set.
    .filter((check) => check !== stallCheck || night.maxStallSeconds === undefined);

  const acceptedErrors = [...listedErrors, ...errorNamesOf(withSameSettings)];
  const known: KnownChecks = { builtIn, alwaysFailing: [], intermittent: [] };
  for (const check of failedTonight) {
    if (builtIn.includes(check) || !hasNoNewError(check, acceptedErrors)) continue;
    const { passed, failed } = acceptedResultsOf(check, figures, rules);
    if (failed > 0 && passed > 0) known.intermittent.push(check);
    else if (failed > 0) known.alwaysFailing.push(check);
  }
  return known;
}

function errorNamesOf(runs: readonly RunSummary[]): string[] {
  return runs.flatMap(({ errors }) => Object.keys(errors));
}

/** Counts the accepted runs with tonight's settings in which a check passed, and in which it failed. */
function acceptedResultsOf(
  check: string,
  { runs, withSameSettings }: CellFigures,
  rules: Rules,
): { passed: number; failed: number } {
  const results = { passed: 0, failed: 0 };
  for (const run of withSameSettings) {
    if (failedUnderCurrentRules(run, runs, rules).includes(check)) results.failed += 1;
    // A summary's `failed` includes the unknown checks.
    else if (!run.failed.some(({ name }) => name === check)) results.passed += 1;
  }
  return results;
}

export function knownCheckFailures({ cell, runs }: CellFigures, known: KnownChecks): KnownFailure[] {
  const failure = (source: KnownFailure['source'], checks: string[], reason: string): KnownFailure[] => {
    if (checks.length === 0) return [];
    const message = `${checks.join(', ')} failed (${reason})`;
    return [{ kind: 'failed-check', source, checks, message, runs: idsOf(runsFailing(runs, checks)) }];
  };
  const isByChance = cell.builtInFailure?.byChance === true;
  const builtInReason = isByChance ? 'known to happen by chance on this stack' : 'known for this stack';
  return [
    ...failure('built-in', known.builtIn, builtInReason),
    ...failure('baseline', known.alwaysFailing, 'as in the accepted runs'),
  ];
}

export function intermittentNotices(figures: CellFigures, known: KnownChecks, rules: Rules): NightFinding[] {
  return known.intermittent.map((check) => {
    const failing = runsFailing(figures.runs, [check]);
    const { passed, failed } = acceptedResultsOf(check, figures, rules);
    const message =
      `${check} failed in ${failing.length} of ${counted(figures.runs.length, 'run')}; ` +
      `it also failed in ${failed} of ${counted(passed + failed, 'accepted run')}`;
    return { kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(failing) };
  });
}

/**
 * Returns a notice for failures that are not known, in a cell that has too few accepted runs to compare with.
 */
export function failuresWithoutHistory(
  { runs, history }: CellFigures,
  known: KnownChecks,
  rules: Rules,
): NightFinding[] {
  if (history.length >= rules.leastHistory) return [];
  const knownChecks = [...known.builtIn, ...known.alwaysFailing, ...known.intermittent];
  const newChecksOf = (run: RunSummary): string[] =>
    failedChecks(run)
      .filter((check) => !knownChecks.includes(check))
      // `judgeLoss` reports the loss.
      .filter((check) => check !== lossCheck || lossOf(run) === 0);
  const fails = runs
    .filter(({ verdict }) => verdict === 'fail')
    .filter((run) => failedChecks(run).length === 0 || newChecksOf(run).length > 0);
  if (fails.length === 0) return [];
  const checks = [...new Set(fails.flatMap(newChecksOf))].sort();
  const rate = `${fails.length} of ${counted(runs.length, 'run')} failed`;
  const message =
    checks.length === 0
      ? `${rate}; no history to compare with`
      : `${rate} (${checks.join(', ')}); no history to compare with`;
  return [{ kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(fails) }];
}

function runsFailing(runs: readonly RunSummary[], checks: readonly string[]): RunSummary[] {
  return runs.filter((run) => failedChecks(run).some((check) => checks.includes(check)));
}
