import type { CellJudgement, Judgement, NightFinding } from '../../lab/results/nights/judgement.ts';
import type { Attempt, NightCell } from '../../lab/results/nights/night.ts';
import type { NightReport } from '../../lab/results/nights/night-report.ts';
import type { Verdict } from '../../lab/results/record.ts';
import type { RunSummary } from '../../lab/results/run-summary.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { distributionOf } from '../../lab/util/distribution.ts';
import type { Badge } from '../document/model.ts';
import { shownVerdict } from '../run/verdict.ts';
import { signedPercent, signedSeconds } from '../shared/figures.ts';
import { phaseLabel } from '../../lab/results/phases.ts';
import { shortSeconds } from '../../lab/results/figures.ts';

/** One attempt at a run of a cell. */
export type RunView = ReturnType<typeof runView>;

/** The report data for a cell, i.e. one scenario on one stack. */
export type CellView = ReturnType<typeof cellView>;

/** The data of a night, prepared for all report formats. */
export type NightView = ReturnType<typeof nightView>;

export function nightView(report: NightReport) {
  const cells = report.night.cells.map((cell, i) => cellView(cell, `cell-${i + 1}`, report));
  const scenarios = [...new Set(cells.map(({ cell }) => cell.scenario))];
  return {
    report,
    /**
     * The report has a table (the matrix) with a row for each stack and a column for each scenario. These are
     * their names.
     */
    rows: [...new Set(cells.map(({ row }) => row))],
    scenarios,
    /** Returns the cells in a row of the matrix, one for each scenario. */
    cellsInRow: (row: string) =>
      scenarios.map((name) => cells.find((each) => each.row === row && each.cell.scenario === name)),
    cells,
    regressed: cells.filter(({ judged }) => judged.verdict === 'regressed'),
    /** Cells with known failures; those that lose writes come first. */
    knownFailures: cells
      .toSorted((a, b) => Number(hasKnownLoss(b)) - Number(hasKnownLoss(a)))
      .flatMap(({ id, cell, knownFailure }) =>
        knownFailure === null ? [] : { id, key: cell.key, text: knownFailure },
      ),
    /** Cells that did not regress, but have an improvement, or a notice that `gaps` does not already show. */
    noticed: cells.filter(
      (cell) => cell.judged.verdict !== 'regressed' && cell.findings.some((each) => !isAboutGap(each, cell)),
    ),
    gaps: gapsOf(cells, report),
    /**
     * Settings, packages and providers that differ from the accepted history; the change that affects the
     * most cells comes first.
     */
    changes: [...new Set(cells.flatMap(({ judged }) => judged.suspects))]
      .map((change) => ({ change, cells: cells.filter(({ judged }) => judged.suspects.includes(change)) }))
      .sort((a, b) => b.cells.length - a.cells.length),
  };
}

function hasKnownLoss({ judged }: { judged: CellJudgement }): boolean {
  return judged.knownFailures.some(({ kind }) => kind === 'lost-write');
}

/** Returns true if a finding only concerns runs that were skipped, broke, or have no record. */
function isAboutGap({ kind, runs }: NightFinding, { measured }: { measured: RunView[] }): boolean {
  const concernsMeasuredRun = measured.some(({ summary }) => runs.includes(summary?.id ?? ''));
  return kind === 'not-run' || (kind === 'infrastructure' && !concernsMeasuredRun);
}

/** Names the runs that were planned but not measured, or whose records cannot be used. */
function gapsOf(cells: readonly CellView[], { unreadable }: NightReport): string[] {
  return [
    ...cells.flatMap(({ cell, infrastructure }) =>
      infrastructure.map(
        (run) => `infrastructure failure: ${cell.key}, ${runName(run)}: ${whyNotMeasured(run.summary)}`,
      ),
    ),
    ...cells.flatMap(({ cell, leftOut }) =>
      leftOut.map(({ repeats, why }) => `skipped: ${cell.key}, ${counted(repeats, 'run')}: ${why}`),
    ),
    ...unreadable.map(({ run, problem }) => `no usable record: ${run}: ${problem}`),
  ];
}

function cellView(cell: NightCell, id: string, report: NightReport) {
  const { night, judgement } = report;
  const judged = judgement.cells.find((each) => each.cell === cell.key);
  if (judged === undefined) throw new TypeError(`${cell.key} has no judgement`);
  const runs = night.attempts
    .filter((attempt) => attempt.cell === cell.key)
    .map((attempt) => runView(attempt, report));
  const measured = runs.filter(({ attempt }) => attempt.outcome === 'measured');
  const count = (verdict: Verdict): number => measured.filter((run) => run.verdict === verdict).length;
  return {
    /**
     * An anchor for links within a page, e.g. `cell-3`. It is generated, so that a cell's key never becomes
     * part of the markup.
     */
    id,
    cell,
    /** The row of the matrix: stack, edition and label, as in the cell's key. */
    row: cell.key.endsWith(`/${cell.scenario}`) ? cell.key.slice(0, -cell.scenario.length - 1) : cell.key,
    judged,
    /** Regressions first. */
    findings: [...judged.findings].sort((a, b) => sortRank[a.weight] - sortRank[b.weight]),
    /** The cell's known failures in one line; null if it has none. */
    knownFailure: judged.knownFailures.map(({ message }) => message).join('; ') || null,
    runs,
    measured,
    infrastructure: runs.filter(({ attempt }) => attempt.outcome === 'infrastructure'),
    verdicts: { pass: count('pass'), fail: count('fail'), unknown: count('unknown') },
    /** The median stall tonight, and in the accepted history; null if no stall was measured. */
    medianSeconds: distributionOf(judged.now)?.median ?? null,
    beforeSeconds: distributionOf(judged.before)?.median ?? null,
    /** Tonight's median stall in the worst of the other windows, such as a failback; 0 if there is none. */
    otherSeconds: longestOtherStall(measured),
    history: report.history.get(cell.key) ?? [],
    // The results of recent nights, whether they were accepted or not.
    trend: report.trend.get(cell.key) ?? [],
    leftOut: night.leftOut
      .filter((each) => each.cell === cell.key)
      .map(({ repeats, why }) => ({ repeats, why })),
  };
}

function longestOtherStall(runs: readonly RunView[]): number {
  const windows = runs.flatMap(({ summary }) => summary?.windows ?? []);
  const medians = [...Map.groupBy(windows, ({ name }) => name).values()].map(
    (same) => distributionOf(same.flatMap(({ stallSeconds }) => stallSeconds ?? []))?.median ?? 0,
  );
  return Math.max(0, ...medians);
}

const sortRank = { regression: 0, notice: 1, improvement: 2 };

function runView(attempt: Attempt, report: NightReport) {
  const summary = report.runs.find(({ id }) => id === attempt.run) ?? null;
  return {
    attempt,
    /** null if the record is missing or unreadable. */
    summary,
    /** `unknown` if the record is missing or the infrastructure failed, whatever the checks say. */
    verdict: summary === null ? 'unknown' : shownVerdict(summary),
    /** The run's page, relative to the page of the night; null if there is none. */
    page: relativeOnly(report.pages.get(attempt.run)),
  };
}

/** Returns null for an absolute URL or path, so that reports contain only relative links. */
function relativeOnly(address: string | undefined): string | null {
  if (address === undefined || address === '') return null;
  return /^(?:[a-z][a-z0-9+.-]*:|[/\\]|[\s\p{Cc}])/iu.test(address) ? null : address;
}

export const verdictWords: Readonly<Record<(CellJudgement | Judgement)['verdict'], Badge>> = {
  regressed: { kind: 'badge', word: 'regressed', sign: '✕', tone: 'fail' },
  improved: { kind: 'badge', word: 'improved', sign: '▼', tone: 'pass' },
  unchanged: { kind: 'badge', word: 'unchanged', sign: '=', tone: 'pass' },
  'first-night': { kind: 'badge', word: 'first night', sign: '◇', tone: 'new' },
  'not-run': { kind: 'badge', word: 'not run', sign: '○', tone: 'unknown' },
  unknown: { kind: 'badge', word: 'unknown', sign: '?', tone: 'unknown' },
  incomplete: { kind: 'badge', word: 'incomplete', sign: '?', tone: 'unknown' },
};

export const findingWords: Readonly<Record<NightFinding['kind'], string>> = {
  'lost-write': 'lost writes',
  'lost-lock': 'lost lock',
  'new-error': 'new error',
  'verdict-rate': 'failed runs',
  slower: 'slower',
  faster: 'faster',
  moved: 'stall changed',
  'outside-prediction': 'outside prediction',
  infrastructure: 'not judged',
  'not-run': 'not run',
};

export function whyNotMeasured(summary: RunSummary | null): string {
  if (summary === null) return 'its record is missing';
  if (summary.broken !== null) return summary.broken;
  const unknown = summary.failed.filter(({ verdict }) => verdict === 'unknown');
  return unknown.map(({ name, message }) => `${name}: ${message}`).join('; ') || 'no reason recorded';
}

/** `run 2`, or `run 2, attempt 2` after an infrastructure failure. */
export function runName({ attempt }: RunView): string {
  return `run ${attempt.repeat}${attempt.attempt > 1 ? `, attempt ${attempt.attempt}` : ''}`;
}

/** `median stall 77.2 s, was 61.2 s (+16.0 s, +26 %)`. */
export function stallChange(cell: CellView): string {
  if (cell.medianSeconds === null) return 'no stall measured';
  return `median stall ${shortSeconds(cell.medianSeconds)}, ${stallBefore(cell)}`;
}

/** `was 61.2 s (+16.0 s, +26 %)`. */
export function stallBefore({ beforeSeconds, judged: { shift } }: CellView): string {
  if (beforeSeconds === null) return 'no earlier runs to compare with';
  const change = shift === null ? '' : ` (${signedSeconds(shift.seconds)}, ${signedPercent(shift.share)})`;
  return `was ${shortSeconds(beforeSeconds)}${change}`;
}

export interface Detail extends Partial<Pick<NightFinding, 'weight' | 'runs'>> {
  label: string;
  message: string;
}

/**
 * Explains a cell's verdict: its findings, the phase that changed most, and changed settings or versions
 * (`suspects`).
 */
export function detailsOf({ findings, judged: { phase, suspects } }: CellView): Detail[] {
  return [
    ...findings.map((finding) => ({ ...finding, label: findingWords[finding.kind] })),
    ...(phase === null ? [] : [{ label: 'largest change', message: phaseChange(phase) }]),
    ...suspects.map((message) => ({ label: 'changed', message })),
  ];
}

/** `detect failure, 10.2 s -> 27.1 s (deadtime=30)`. */
function phaseChange(phase: NonNullable<CellJudgement['phase']>): string {
  const { name, beforeSeconds, nowSeconds, governedBy } = phase;
  const setting = governedBy === null ? '' : ` (${governedBy})`;
  return `${phaseLabel(name)}, ${shortSeconds(beforeSeconds)} -> ${shortSeconds(nowSeconds)}${setting}`;
}
