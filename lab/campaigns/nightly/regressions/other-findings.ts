import type { NightFinding, Rules } from '../../../results/nights/judgement.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import type { Night } from '../../../results/nights/night.ts';
import { idsOf, type CellFigures } from './night-figures.ts';
import { counted } from '../../../util/text/counted.ts';

/** Reports client errors that are no known failure, and did not occur in any accepted run. */
export function newErrors(
  { cell, runs, history, withSameSettings }: CellFigures,
  rules: Rules,
): NightFinding[] {
  if (history.length < rules.leastHistory) return [];
  const known = new Set([
    ...rules.ignoredErrors,
    ...(cell.builtInFailure?.errors ?? []),
    ...[...history, ...withSameSettings].flatMap(({ errors }) => Object.keys(errors)),
  ]);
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
 * Returns the checks that are unknown in all of tonight's runs, and in no accepted run. Comparing verdicts
 * would miss them in a cell that always fails, because its verdict stays `fail`. (A summary's `failed`
 * includes the unknown checks.)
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
