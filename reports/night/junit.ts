import type { NightReport } from '../../lab/results/nights/night-report.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { sum, shortSeconds } from '../../lab/results/figures.ts';
import { errorList } from '../run/verdict.ts';
import {
  verdictWords,
  detailsOf,
  findingWords,
  nightView,
  runName,
  stallChange,
  whyNotMeasured,
  type CellView,
  type RunView,
} from './view.ts';
import { incompleteSuite, renderJunit, type Problem, type TestCase } from '../shared/junit.ts';

/**
 * Renders a night as JUnit XML, with a suite for each stack and a test case for each cell. docs/reference/files.md
 * describes the mapping.
 */
export function renderNightJunit(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const { startedAt } = night;
  const properties = {
    night: night.id,
    verdict: judgement.verdict,
    hostClass: night.hostClass,
    provider: night.provider,
    seed: night.seed,
  };
  const suites = view.rows.map((row) => {
    const cells = view.cells.filter((cell) => cell.row === row);
    const ownProperties = { ...properties, ...knownFailureProperties(cells) };
    return { name: row, time: timeOf(cells), startedAt, properties: ownProperties, cases: cells.map(caseOf) };
  });
  const lacksShard = night.leftOut.some(({ cell }) => !night.cells.some(({ key }) => key === cell));
  const gaps = lacksShard || night.endedAt === null ? [incompleteSuite(judgement.sentence)] : [];
  return renderJunit({ name: night.id, time: timeOf(view.cells) }, [...suites, ...gaps]);
}

/** The test cases of known failures pass, so their suite lists them at its top. */
function knownFailureProperties(cells: readonly CellView[]): Record<string, string> {
  const properties: Record<string, string> = {};
  for (const { cell, knownFailure } of cells)
    if (knownFailure !== null) properties[`knownFailure.${cell.scenario}`] = knownFailure;
  return properties;
}

/** The length of all runs in seconds, infrastructure failures included. */
function timeOf(cells: readonly CellView[]): string {
  const runs = cells.flatMap((cell) => cell.runs);
  return (sum(runs.map(({ summary }) => summary?.durationMs ?? 0)) / 1000).toFixed(3);
}

function caseOf(cell: CellView): TestCase {
  return {
    name: cell.cell.scenario,
    classname: cell.row,
    time: timeOf([cell]),
    problem: problemOf(cell),
    output: systemOutLines(cell),
  };
}

/** Returns undefined (a pass) also for a cell that has only known failures. */
function problemOf(cell: CellView): Problem | undefined {
  const { verdict } = cell.judged;
  if (verdict === 'regressed') {
    const { kind: type = 'regressed', message = 'worse than before' } = cell.findings[0] ?? {};
    const details = detailsOf(cell).map((each) => `${each.label}: ${each.message}`);
    return { kind: 'failure', type, message, text: [stallChange(cell), ...details].join('\n') };
  }
  if (verdict === 'not-run' && cell.runs.length === 0)
    return { kind: 'skipped', text: cell.leftOut.map(({ why }) => why).join('; ') || 'not run' };
  return verdict === 'not-run' || verdict === 'unknown' ? errorOf(cell) : undefined;
}

function errorOf(cell: CellView): Problem {
  const reasons = cell.infrastructure.map((run) => `${runName(run)}: ${whyNotMeasured(run.summary)}`);
  const lines = [...cell.findings.map(({ message }) => message), ...reasons];
  const message = lines[0] ?? 'no result';
  const type = cell.infrastructure.length > 0 ? 'infrastructure' : 'unknown';
  return { kind: 'error', type, message, text: lines.join('\n') || message };
}

function systemOutLines(cell: CellView): string[] {
  const runs = cell.measured.length;
  return [
    `verdict: ${verdictWords[cell.judged.verdict].word}; ${stallChange(cell)}`,
    ...cell.judged.knownFailures.map(({ message }) => `known failure: ${message}`),
    ...(runs === 0 ? [] : [`${cell.verdicts.pass} of ${counted(runs, 'run')} passed`]),
    ...cell.findings.map(({ kind, weight, message }) => `${weight}, ${findingWords[kind]}: ${message}`),
    ...cell.leftOut.map(({ repeats, why }) => `skipped, ${counted(repeats, 'run')}: ${why}`),
    ...cell.runs.map(runLine),
  ];
}

function runLine(run: RunView): string {
  const { summary, attempt, verdict } = run;
  const stall = summary?.stallSeconds ?? null;
  const measured = stall === null ? 'no stall measured' : `stall ${shortSeconds(stall)}`;
  const result = attempt.outcome === 'infrastructure' ? `not measured: ${whyNotMeasured(summary)}` : measured;
  const errors = errorList(summary?.errors ?? {});
  return `${runName(run)} (${attempt.run}): ${verdict}, ${result}${errors === '' ? '' : `, errors ${errors}`}`;
}
