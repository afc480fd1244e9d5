import type { NightFinding, Rules } from '../../../results/nights/judgement.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { counted, listed } from '../../../util/text/counted.ts';
import { comparableFails, failedUnderCurrentRules, lossCheck } from './failed-checks.ts';
import { counterpart, idsOf, type CellFigures } from './night-figures.ts';
import { fisherHigher } from './small-samples.ts';

/** A run with the checks that it failed. */
interface Outcome {
  run: RunSummary;
  checks: string[];
}

interface Outcomes {
  tonight: Outcome[];
  accepted: Outcome[];
}

/**
 * Finds checks that fail for the first time, and runs that fail more or less often than before.
 * @param excused checks whose failure is no regression
 * @param level accepted probability of a false alarm
 */
export function failureRateFindings(
  figures: CellFigures,
  excused: readonly string[],
  level: number,
  rules: Rules,
): NightFinding[] {
  const { runs, history } = figures;
  if (history.length < rules.leastHistory || runs.length === 0) return [];
  const tonight = runs.map((run) => ({
    run,
    checks: run.verdict === 'fail' ? comparableFails(run, history, rules) : [],
  }));
  const accepted = history.map((run) => ({ run, checks: failedUnderCurrentRules(run, runs, rules) }));
  const rates =
    `${failing(tonight).length} of ${counted(runs.length, 'run')} failed, ` +
    `compared with ${failing(accepted).length} of ${counted(history.length, 'accepted run')}`;

  const unexcused = { tonight: without(excused, tonight), accepted: without(excused, accepted) };
  const regression = newFailures(unexcused, rates) ?? moreFailures(unexcused, rates, figures, level);
  if (regression !== undefined) return [regression];
  if (fisherHigher(rateOf(accepted), rateOf(tonight)) <= level)
    return [{ kind: 'verdict-rate', weight: 'improvement', message: rates, runs: idsOf(runs) }];
  return stricterRulesNotice(unexcused);
}

function newFailures({ tonight, accepted }: Outcomes, rates: string): NightFinding | undefined {
  const failedBefore = checksOf(accepted);
  // Do not list the loss check by name, because `judgeLoss` already describes the loss.
  const newChecks = checksOf(tonight).filter((name) => !failedBefore.includes(name) && name !== lossCheck);
  const shown = failing(tonight).filter(
    ({ checks }) => failedBefore.length === 0 || checks.some((name) => newChecks.includes(name)),
  );
  if (shown.length === 0) return undefined;
  if (newChecks.length === 0) return regressionOf(rates, shown);
  return regressionOf(`${rates}; failed for the first time: ${listed(newChecks.sort())}`, shown);
}

function moreFailures(
  { tonight, accepted }: Outcomes,
  rates: string,
  { history, isVirtual }: CellFigures,
  level: number,
): NightFinding | undefined {
  // In virtual time, compare only runs that have an accepted counterpart.
  const compared = tonight.filter(({ run }) => !isVirtual || counterpart(history, run));
  const moreOften = checksOf(compared).filter((check) => {
    const now = { failed: timesFailed(check, compared), of: tonight.length };
    const before = { failed: timesFailed(check, accepted), of: accepted.length };
    if (isVirtual) return now.failed > before.failed;
    // In real time, the increase must be significant. Each check gets an equal share of `level` (Bonferroni).
    return fisherHigher(now, before) <= level / checksOf(accepted).length;
  });
  if (moreOften.length > 0)
    return regressionOf(`${rates}; failed more often: ${listed(moreOften)}`, failing(tonight));
  if (fisherHigher(rateOf(tonight), rateOf(accepted)) <= level) return regressionOf(rates, failing(tonight));
  return undefined;
}

/**
 * Returns a notice for failed runs if accepted runs that passed at the time would also fail under today's
 * rules.
 */
function stricterRulesNotice({ tonight, accepted }: Outcomes): NightFinding[] {
  const fails = failing(tonight).map(({ run }) => run);
  const wouldFailNow = failing(accepted).filter(({ run }) => run.verdict === 'pass').length;
  if (fails.length === 0 || wouldFailNow === 0) return [];
  const message =
    `${counted(fails.length, 'run')} failed because the rules are stricter now, not because of the cluster: ` +
    `${counted(wouldFailNow, 'accepted run')} that passed would fail, too`;
  return [{ kind: 'verdict-rate', weight: 'notice', message, runs: idsOf(fails) }];
}

function regressionOf(message: string, shown: readonly Outcome[]): NightFinding {
  return { kind: 'verdict-rate', weight: 'regression', message, runs: shown.map(({ run }) => run.id) };
}

function without(excused: readonly string[], outcomes: readonly Outcome[]): Outcome[] {
  return outcomes.map(({ run, checks }) => ({
    run,
    checks: checks.filter((name) => !excused.includes(name)),
  }));
}

function failing(outcomes: readonly Outcome[]): Outcome[] {
  return outcomes.filter(({ checks }) => checks.length > 0);
}

function rateOf(outcomes: readonly Outcome[]): { failed: number; of: number } {
  return { failed: failing(outcomes).length, of: outcomes.length };
}

function checksOf(outcomes: readonly Outcome[]): string[] {
  return [...new Set(outcomes.flatMap(({ checks }) => checks))];
}

function timesFailed(check: string, outcomes: readonly Outcome[]): number {
  return outcomes.filter(({ checks }) => checks.includes(check)).length;
}
