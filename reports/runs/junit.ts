import { groupBy } from '../../lab/util/group-by.ts';
import { renderJunit, withoutAttachments, type Problem, type TestCase } from '../shared/junit.ts';
import { shownVerdict, verdictSentence } from '../run/verdict.ts';
import { reasonsOf, stallText, type ListedRun } from './listed-run.ts';

/** Renders runs as JUnit XML, with a suite for each stack and a test case for each run. */
export function renderRunsJunit(runs: readonly ListedRun[]): string {
  const suites = [...groupBy(runs, ({ record }) => record.stack)].map(([stack, own]) => ({
    name: stack,
    time: timeOf(own),
    startedAt: own[0].record.startedAt,
    cases: own.map(caseOf),
  }));
  return renderJunit({ name: 'lab scenario', time: timeOf(runs) }, suites);
}

function timeOf(runs: readonly ListedRun[]): string {
  return (runs.reduce((sum, { record }) => sum + record.durationMs, 0) / 1000).toFixed(3);
}

/** GitLab wants each name once in a suite, so repeated scenarios are numbered. */
function caseOf(run: ListedRun, i: number, all: readonly ListedRun[]): TestCase {
  const { record, page } = run;
  const same = all.filter((each) => each.record.scenario === record.scenario);
  const number = all.slice(0, i + 1).filter((each) => each.record.scenario === record.scenario).length;
  return {
    name: same.length === 1 ? record.scenario : `${record.scenario}, run ${number} of ${same.length}`,
    classname: record.stack,
    time: timeOf([run]),
    problem: problemOf(record),
    output: [verdictSentence(record), `longest stall: ${stallText(record)}`, `run: ${record.id}`, page],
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
  return {
    kind: verdict === 'fail' ? 'failure' : 'error',
    type,
    message,
    text: reasons.join('\n') || message,
  };
}
