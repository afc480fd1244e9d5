import { recoveryPointOf, recoveryTimeOf, type Attainment } from '../../lab/results/clients/objectives.ts';
import type { RunSummary } from '../../lab/results/run-summary.ts';
import { summaryOf } from '../../lab/results/summarise.ts';
import { csvOf, summaryColumns, type CsvColumn } from '../shared/csv.ts';
import { reasonsOf, runsSentence, stackNamer, stallText, type ListedRun } from './listed-run.ts';
import {
  incompleteSuite,
  renderJunit,
  withoutAttachments,
  type Problem,
  type TestCase,
} from '../shared/junit.ts';
import { shownVerdict, verdictSentence } from '../run/verdict.ts';
import { sum } from '../../lab/results/figures.ts';
import { namedValues } from '../../lab/util/text/counted.ts';

/** The CSV columns. They have the same names as in the CSV that `lab nightly` writes. */
const columns: readonly CsvColumn<RunSummary>[] = [
  ['run', ({ id }) => id],
  ['stack', ({ stack }) => stack],
  ['edition', ({ edition }) => edition],
  ['scenario', ({ scenario }) => scenario],
  ['started_at', ({ startedAt }) => startedAt],
  ['duration_seconds', ({ durationMs }) => Math.round(durationMs) / 1000],
  ['verdict', shownVerdict],
  ...summaryColumns,
  ['problem', ({ broken }) => broken],
  ['seed', ({ seed }) => seed],
  ['provider', ({ provider }) => provider],
  ['host_class', ({ hostClass }) => hostClass],
  ['settings', ({ settings }) => namedValues(settings, ';')],
];

/** They are empty for a run in a lab. */
const drillColumns: readonly CsvColumn<{ time?: Attainment; point?: Attainment }>[] = [
  ['recovery_time_seconds', ({ time }) => time?.figure?.seconds ?? null],
  ['rto_seconds', ({ time }) => time?.objectiveSeconds ?? null],
  ['recovery_point_seconds', ({ point }) => point?.figure?.seconds ?? null],
  ['rpo_seconds', ({ point }) => point?.objectiveSeconds ?? null],
];

/** Renders a row for each run (RFC 4180). */
export function renderRunsCsv(runs: readonly ListedRun[]): string {
  const rows = runs.map(({ record }) => ({
    ...summaryOf(record, null),
    ...(record.measurement && { time: recoveryTimeOf(record), point: recoveryPointOf(record) }),
  }));
  return csvOf<(typeof rows)[number]>([...columns, ...drillColumns], rows);
}

/** Renders runs as JUnit XML, with a suite for each stack and a test case for each run. */
export function renderRunsJunit(runs: readonly ListedRun[], missing = 0): string {
  const stackOf = stackNamer(runs);
  const suites = [...Map.groupBy(runs, ({ record }) => record.stack)].map(([stack, own]) => ({
    name: stack,
    time: timeOf(own),
    startedAt: own[0].record.startedAt,
    cases: own.map((run, i) => caseOf(run, i, own, stackOf(run.record))),
  }));
  const gaps = missing === 0 ? [] : [incompleteSuite(runsSentence(runs, missing))];
  return renderJunit({ name: 'lab scenario', time: timeOf(runs) }, [...suites, ...gaps]);
}

function timeOf(runs: readonly ListedRun[]): string {
  return (sum(runs.map(({ record }) => record.durationMs)) / 1000).toFixed(3);
}

/** GitLab requires unique test names within a suite, so repeated scenarios are numbered. */
function caseOf(run: ListedRun, i: number, all: readonly ListedRun[], cluster: string): TestCase {
  const { record, page } = run;
  const same = all.filter((each) => each.record.scenario === record.scenario);
  const number = all.slice(0, i + 1).filter((each) => each.record.scenario === record.scenario).length;
  return {
    name: same.length === 1 ? record.scenario : `${record.scenario}, run ${number} of ${same.length}`,
    classname: record.stack,
    time: timeOf([run]),
    problem: problemOf(record),
    output: [
      verdictSentence(record),
      `longest stall: ${stallText(record)}`,
      ...(cluster === record.stack ? [] : [`stack: ${cluster}`]),
      `run: ${record.id}`,
      page,
    ],
  };
}

function problemOf(record: ListedRun['record']): Problem | undefined {
  const verdict = shownVerdict(record);
  if (verdict === 'pass') return undefined;
  const reasons = reasonsOf(record).map(withoutAttachments);
  const type =
    record.broken === null
      ? (record.checks.find((check) => check.verdict === verdict)?.name ?? verdict)
      : 'infrastructure';
  const message = reasons[0] ?? 'no check was run';
  const kind = verdict === 'fail' ? 'failure' : 'error';
  return { kind, type, message, text: reasons.join('\n') || message };
}
