import type { CellJudgement, NightFinding, Judgement } from '../../../results/nights/judgement.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { isSuspicious, type Significance } from './compare-stalls.ts';
import type { AcceptedFailure } from './failed-checks.ts';
import { fewerFailures } from './failure-rates.ts';
import { judgeChecks } from './known-checks.ts';
import { judgeLoss } from './lost-writes.ts';
import {
  figuresOf,
  isComparable,
  significanceOf,
  type CellFigures,
  type NightRuns,
} from './night-figures.ts';
import { infrastructureNotices, newErrors, newlyUnknownChecks, notRun } from './other-findings.ts';
import { verdictSentence } from './sentence.ts';
import { driftFindings, virtualTimeFindings, stallFindings } from './stall-findings.ts';
import { onlyChangeOfLab, suspectsOf, type VersionsOf } from './suspects.ts';
import { unusedBaselineClauses } from './unused-baseline.ts';

export interface JudgeInput extends NightRuns {
  /**
   * For each cell, the reference runs that reveal a slowly growing stall: those last accepted by hand, else
   * its first runs.
   */
  anchors?: ReadonlyMap<string, readonly RunSummary[]>;
  /** For each cell, the failures that a person has accepted. */
  acceptedFailures?: ReadonlyMap<string, readonly AcceptedFailure[]>;
  /**
   * Returns the package versions of a run. It is called only for runs whose versions differ from those of the
   * accepted run.
   */
  versionsOf: VersionsOf;
}

/** Compares a night with its accepted history. Depends only on its arguments. */
export function judgeNight(input: JudgeInput): Judgement {
  const { night, rules } = input;
  const figures = figuresOf(input);
  const significance = significanceOf(figures, rules);
  const cells = figures.map((each) => judgeCell(each, significance, input));
  const finished = night.endedAt !== null;
  const verdict = nightVerdict(cells, night);
  const unusedBaselines = unusedBaselineClauses(figures);
  const sentence = verdictSentence(verdict, cells, { finished, unusedBaselines });
  return { night: night.id, verdict, sentence, cells, rules };
}

/**
 * A night without cells is incomplete, unless it is a shard. With more shards than clusters, some shards may
 * be empty.
 */
function nightVerdict(cells: readonly CellJudgement[], night: NightRuns['night']): Judgement['verdict'] {
  const has = (...verdicts: CellJudgement['verdict'][]): boolean =>
    cells.some(({ verdict }) => verdicts.includes(verdict));
  if (has('regressed')) return 'regressed';
  if (night.endedAt === null || has('not-run', 'unknown')) return 'incomplete';
  if (cells.length === 0) return night.shard !== null ? 'unchanged' : 'incomplete';
  return cells.every(({ verdict }) => verdict === 'first-night') ? 'first-night' : 'unchanged';
}

function judgeCell(figures: CellFigures, significance: Significance, input: JudgeInput): CellJudgement {
  const { night, anchors, acceptedFailures, versionsOf } = input;
  const { cell, series, isVirtual } = figures;
  // Virtual time is deterministic, so require only one accepted run to compare with.
  const rules = isVirtual ? { ...input.rules, leastHistory: 1 } : input.rules;
  const suspects = suspectsOf(figures, versionsOf);
  const stalls = isVirtual
    ? virtualTimeFindings(figures, rules, suspects.length > 0)
    : stallFindings(figures, significance, rules);
  const maxPValue = rules.falseAlarmsPerNight / Math.max(1, night.cells.length);
  const accepted = acceptedFailures?.get(cell.key) ?? [];
  const loss = judgeLoss(figures, accepted);
  const checks = judgeChecks({ figures, accepted, night, rules });
  const findings = [
    ...loss.findings,
    ...checks.findings,
    ...fewerFailures(figures, maxPValue, rules),
    ...newErrors(figures, rules),
    ...stalls.findings.map((finding) => downgradeIfCausedByLab(finding, onlyChangeOfLab(suspects))),
    ...infrastructureNotices(figures),
    ...notRun(figures, night),
  ];
  if (stalls.findings.every(({ weight }) => weight === 'notice'))
    findings.push(...driftFindings(figures, anchors?.get(cell.key) ?? [], significance, rules));
  return {
    cell: cell.key,
    verdict: cellVerdict(figures, findings, rules.leastHistory),
    findings,
    knownFailures: [...loss.knownFailures, ...checks.knownFailures],
    now: series[0]?.now ?? [],
    before: series[0]?.before ?? [],
    shift: stalls.shift,
    phase: stalls.phase,
    suspects: suspects.map(({ text }) => text),
  };
}

function downgradeIfCausedByLab(finding: NightFinding, reason: string | undefined): NightFinding {
  if (reason === undefined) return finding;
  const message = `${finding.message}; this may be due to ${reason}`;
  return { ...finding, kind: 'moved', weight: 'notice', message };
}

function cellVerdict(
  figures: CellFigures,
  findings: readonly NightFinding[],
  leastHistory: number,
): CellJudgement['verdict'] {
  if (findings.some(({ weight }) => weight === 'regression')) return 'regressed';
  const { runs, unknown, broken, otherHost, missingRecords, history } = figures;
  if (missingRecords.length > 0 || newlyUnknownChecks(figures).length > 0) return 'unknown';
  if (runs.length === 0) return [...unknown, ...broken, ...otherHost].length > 0 ? 'unknown' : 'not-run';
  if (history.length < leastHistory) return 'first-night';
  return findings.some(({ weight }) => weight === 'improvement') ? 'improved' : 'unchanged';
}

/**
 * Finds cells that need more runs because it is not certain whether their stalls are longer. Called at the
 * end of a night and after each additional round, until it returns none. No cell gets more than
 * `confirmRepeats` additional runs. All runs count for the judgement.
 */
export function extraRunsNeeded(input: NightRuns): { cell: string; repeats: number }[] {
  const { night, rules } = input;
  const figures = figuresOf(input);
  const significance = significanceOf(figures, rules);
  return figures.flatMap(({ cell, series, isVirtual }) => {
    // Virtual time has no noise for extra runs to average out.
    if (isVirtual) return [];
    // Several attempts at one repeat count once.
    const extra = night.attempts.filter((each) => each.cell === cell.key && each.repeat > cell.repeats);
    const extraRepeatsDone = new Set(extra.map(({ repeat }) => repeat)).size;
    const repeats = Math.min(cell.repeats, rules.confirmRepeats - extraRepeatsDone);
    // To save time, request extra runs only for the stall in the first window, usually the failover. Its
    // series has `window: null`.
    const first = series.find(({ window }) => window === null);
    if (repeats <= 0 || first === undefined || !isComparable(first, rules)) return [];
    return isSuspicious(first.now, first.before, significance, rules) ? { cell: cell.key, repeats } : [];
  });
}
