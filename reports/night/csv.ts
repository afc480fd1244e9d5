import type { NightReport } from '../../lab/results/night-report.ts';
import { nightView, whyNotMeasured, type CellView, type RunView } from './view.ts';
import { csvOf, summaryColumns, type Value } from '../shared/csv.ts';
import { assignments } from '../shared/figures.ts';

type Column = readonly [string, (cell: CellView, run: RunView | null, report: NightReport) => Value];

/** Columns with their values. Describe a new column in docs/files.md too. */
const columns: readonly Column[] = [
  ['night', (_cell, _run, { night }) => night.id],
  ['cell', ({ cell }) => cell.key],
  ['stack', ({ cell }) => cell.stack],
  ['edition', ({ cell }) => cell.edition],
  ['label', ({ cell }) => cell.label],
  ['scenario', ({ cell }) => cell.scenario],
  ['cell_verdict', ({ judged }) => judged.verdict],
  ['repeat', (_cell, run) => run?.attempt.repeat ?? null],
  ['attempt', (_cell, run) => run?.attempt.attempt ?? null],
  ['outcome', (_cell, run) => run?.attempt.outcome ?? 'not-run'],
  ['run', (_cell, run) => run?.attempt.run ?? null],
  ['started_at', (_cell, run) => run?.summary?.startedAt ?? null],
  ['duration_seconds', (_cell, run) => (run?.summary ? run.summary.durationMs / 1000 : null)],
  ['verdict', (_cell, run) => (run === null ? null : run.verdict)],
  ...summaryColumns.map(([name, value]): Column => [
    name,
    (_cell, run) => (run?.summary ? value(run.summary) : null),
  ]),
  ['problem', problemOf],
  ['seed', (_cell, run) => run?.summary?.seed ?? null],
  ['provider', (_cell, run, { night }) => run?.summary?.provider ?? night.provider],
  ['host_class', (_cell, run, { night }) => run?.summary?.hostClass ?? night.hostClass],
  ['settings', ({ cell }, run) => assignments(run?.summary?.settings ?? cell.settings, ';')],
];

/** Renders a row for each run, and one for each cell without runs (RFC 4180). */
export function renderNightCsv(report: NightReport): string {
  const { cells } = nightView(report);
  const rows = cells.flatMap((cell) =>
    (cell.runs.length === 0 ? [null] : cell.runs).map((run) =>
      columns.map(([, value]) => value(cell, run, report)),
    ),
  );
  return csvOf([columns.map(([name]) => name), ...rows]);
}

function problemOf(cell: CellView, run: RunView | null): string | null {
  if (run === null) return cell.leftOut.map(({ why }) => why).join('; ');
  if (run.summary === null || run.attempt.outcome === 'infrastructure') return whyNotMeasured(run.summary);
  return run.summary.broken;
}
