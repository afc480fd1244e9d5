import type { NightReport } from '../../lab/results/nights/night-report.ts';
import { nightView, whyNotMeasured, type CellView, type RunView } from './view.ts';
import { csvOf, summaryColumns, type CsvColumn } from '../shared/csv.ts';
import { namedValues } from '../../lab/util/text/counted.ts';

type Row = CellView & { run: RunView | null; night: NightReport['night'] };

/** Columns with their values. Describe a new column in docs/reference/files.md too. */
const columns: readonly CsvColumn<Row>[] = [
  ['night', ({ night }) => night.id],
  ['cell', ({ cell }) => cell.key],
  ['stack', ({ cell }) => cell.stack],
  ['edition', ({ cell }) => cell.edition],
  ['label', ({ cell }) => cell.label],
  ['scenario', ({ cell }) => cell.scenario],
  ['cell_verdict', ({ judged }) => judged.verdict],
  ['repeat', ({ run }) => run?.attempt.repeat ?? null],
  ['attempt', ({ run }) => run?.attempt.attempt ?? null],
  ['outcome', ({ run }) => run?.attempt.outcome ?? 'not-run'],
  ['run', ({ run }) => run?.attempt.run ?? null],
  ['started_at', ({ run }) => run?.summary?.startedAt ?? null],
  ['duration_seconds', ({ run }) => (run?.summary ? run.summary.durationMs / 1000 : null)],
  ['verdict', ({ run }) => (run === null ? null : run.verdict)],
  ...summaryColumns.map(([name, value]): CsvColumn<Row> => [
    name,
    ({ run }) => (run?.summary ? value(run.summary) : null),
  ]),
  ['problem', problemOf],
  ['seed', ({ run }) => run?.summary?.seed ?? null],
  ['provider', ({ run, night }) => run?.summary?.provider ?? night.provider],
  ['host_class', ({ run, night }) => run?.summary?.hostClass ?? night.hostClass],
  ['settings', ({ cell, run }) => namedValues(run?.summary?.settings ?? cell.settings, ';')],
  ['known_failure', ({ knownFailure }) => knownFailure],
];

/** Renders a row for each run, and one for each cell without runs (RFC 4180). */
export function renderNightCsv(report: NightReport): string {
  const rows = nightView(report).cells.flatMap((cell) =>
    (cell.runs.length === 0 ? [null] : cell.runs).map((run) => ({ ...cell, run, night: report.night })),
  );
  return csvOf(columns, rows);
}

function problemOf({ leftOut, run }: Row): string | null {
  if (run === null) return leftOut.map(({ why }) => why).join('; ');
  if (run.summary === null || run.attempt.outcome === 'infrastructure') return whyNotMeasured(run.summary);
  return run.summary.broken;
}
