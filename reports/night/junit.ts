import type { NightReport } from '../../lab/results/night-report.ts';
import { counted } from '../../lab/util/counted.ts';
import { shortSeconds } from '../shared/figures.ts';
import { nightView } from './view.ts';
import type { CellView, RunView } from './view.ts';
import {
  cellWords,
  detailsOf,
  errorCounts,
  findingWords,
  runName,
  stallChange,
  whyNotMeasured,
} from './words.ts';
import { element, withoutAttachments, xmlDocument } from '../shared/xml.ts';
import type { Xml } from '../shared/xml.ts';

/**
 * Renders a night as JUnit XML, with a suite for each stack and a test case for each cell. Uses only what Jenkins (junit-4 to junit-10
 * of its xunit plugin) and GitLab both accept: no attributes of `skipped`, no properties of a case, and details as text, because
 * GitLab does not show `message`. docs/files.md describes the mapping.
 */
export function renderNightJunit(report: NightReport): string {
  const view = nightView(report);
  const { night, judgement } = report;
  const properties = {
    night: night.id,
    verdict: judgement.verdict,
    hostClass: night.hostClass,
    provider: night.provider,
    seed: night.seed,
  };
  const suites = view.rows.map((row) => {
    const cells = view.cells.filter((cell) => cell.row === row);
    const skipped = cells.filter((cell) => outcomeOf(cell) === 'skipped').length;
    return element(
      'testsuite',
      { ...totals(row, cells), skipped, timestamp: night.startedAt.replace(/(?:\.\d+)?Z$/, '') },
      [
        element(
          'properties',
          {},
          Object.entries(properties).map(([name, value]) => element('property', { name, value })),
        ),
        ...cells.map(caseOf),
      ],
    );
  });
  return xmlDocument(element('testsuites', totals(night.id, view.cells), suites));
}

type Outcome = 'passed' | 'failure' | 'error' | 'skipped';

/** The result of a cell. One that fails as often as before passes: a night only looks for regressions. */
function outcomeOf({ judged, runs }: CellView): Outcome {
  switch (judged.verdict) {
    case 'regressed':
      return 'failure';
    case 'unknown':
      return 'error';
    case 'not-run':
      return runs.length > 0 ? 'error' : 'skipped';
    case 'improved':
    case 'unchanged':
    case 'first-night':
      return 'passed';
  }
}

function totals(name: string, cells: readonly CellView[]): Record<string, string | number> {
  const count = (outcome: Outcome): number => cells.filter((cell) => outcomeOf(cell) === outcome).length;
  return {
    name,
    tests: cells.length,
    failures: count('failure'),
    errors: count('error'),
    time: cells.reduce((sum, cell) => sum + secondsOf(cell), 0).toFixed(3),
  };
}

/** The length of all its runs, infrastructure failures included. */
function secondsOf({ runs }: CellView): number {
  return runs.reduce((sum, { summary }) => sum + (summary?.durationMs ?? 0), 0) / 1000;
}

function caseOf(cell: CellView): Xml {
  const attributes = { name: cell.cell.scenario, classname: cell.row, time: secondsOf(cell).toFixed(3) };
  return element('testcase', attributes, [
    ...outcomeElements(cell),
    element('system-out', {}, outLines(cell).join('\n')),
  ]);
}

function outcomeElements(cell: CellView): Xml[] {
  switch (outcomeOf(cell)) {
    case 'failure':
      return [failureOf(cell)];
    case 'error':
      return [errorOf(cell)];
    case 'skipped':
      return [element('skipped', {}, cell.leftOut.map(({ why }) => why).join('; ') || 'not run')];
    case 'passed':
      return [];
  }
}

function failureOf(cell: CellView): Xml {
  const [worst] = cell.findings;
  return element(
    'failure',
    { type: worst?.kind ?? 'regressed', message: worst?.message ?? 'worse than before' },
    [stallChange(cell), ...detailsOf(cell)].join('\n'),
  );
}

function errorOf(cell: CellView): Xml {
  const reasons = cell.infrastructure.map((run) => `${runName(run)}: ${whyNotMeasured(run.summary)}`);
  const lines = [...cell.findings.map(({ message }) => message), ...reasons];
  const message = lines[0] ?? 'no result';
  return element(
    'error',
    { type: cell.infrastructure.length > 0 ? 'infrastructure' : 'unknown', message },
    lines.join('\n') || message,
  );
}

/** Details of the cell, whatever its verdict. */
function outLines(cell: CellView): string[] {
  const { pass, fail, unknown } = cell.verdicts;
  const runs = pass + fail + unknown;
  const lines = [
    `verdict: ${cellWords[cell.judged.verdict].word}; ${stallChange(cell)}`,
    ...(runs === 0 ? [] : [`${pass} of ${counted(runs, 'run')} passed`]),
    ...cell.findings.map(({ kind, weight, message }) => `${weight}, ${findingWords[kind]}: ${message}`),
    ...cell.leftOut.map(({ repeats, why }) => `skipped, ${counted(repeats, 'run')}: ${why}`),
    ...cell.runs.map(runLine),
  ];
  return lines.map(withoutAttachments);
}

function runLine(run: RunView): string {
  const { summary, attempt, verdict } = run;
  const found =
    attempt.outcome === 'infrastructure'
      ? `not measured: ${whyNotMeasured(summary)}`
      : summary === null || summary.stallSeconds === null
        ? 'no stall'
        : `stall ${shortSeconds(summary.stallSeconds)}`;
  const errors = errorCounts(summary?.errors ?? {});
  return `${runName(run)} (${attempt.run}): ${verdict}, ${found}${errors === '' ? '' : `, errors ${errors}`}`;
}
