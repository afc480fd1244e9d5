import type { AcceptedRuns, Baseline } from '../../../results/nights/baseline.ts';
import { Rules, type CellJudgement } from '../../../results/nights/judgement.ts';
import { measuredRuns, type Night } from '../../../results/nights/night.ts';
import { lossOf } from '../../../results/record.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import { emptyBaseline, changeBaseline } from '../../../store/baseline-file.ts';
import { readJudgement } from '../../../store/judgement-file.ts';
import { nightNamed } from '../../../store/night-files.ts';
import { openStore } from '../../../store/open-store.ts';
import { UsageError } from '../../../util/errors.ts';
import { harmsOf, lossCheck, type AcceptedFailure } from './failed-checks.ts';
import { judgeNight } from './judge-night.ts';
import { canBeAccepted, idsOf } from './night-figures.ts';
import { nightsInOrder } from './read-nights.ts';
import type { NightReport } from '../../../results/nights/night-report.ts';

/**
 * The anchor is a fixed set of old runs, which reveals a stall that grows slowly. Accepting a night by hand
 * replaces it with that night's runs. Automatically accepted runs are added only until it has this many.
 */
const fullAnchorRuns = 10;

export interface Acceptance {
  baseline: Baseline;
  /**
   * `afresh` is true if the runs replaced the cell's earlier history. `largestLoss` is the most writes that
   * one of them lost or damaged, and `failedChecks` has the other checks that they failed.
   */
  accepted: { cell: string; runs: number; afresh: boolean; largestLoss: number; failedChecks: string[] }[];
  /** The cells without a measured run. */
  left: { cell: string; why: string }[];
}

interface NightToAccept extends Pick<NightReport, 'night' | 'runs' | 'judgement'> {
  baseline: Baseline;
  by: AcceptedRuns['last']['by'];
}

/**
 * Adds a night to the accepted history.
 * - by `hand`: a person accepts all measured runs. A cell that has changed starts a new history with them.
 * - by `unchanged`: automatically. Adds unchanged cells and cells without history, whatever happened to the
 *   others. Regressed and improved cells, and those whose stall grows slowly, must be accepted by hand.
 *
 * Accepting a night twice has no further effect.
 */
export function acceptNight({ baseline, night, runs, judgement, by }: NightToAccept): Acceptance {
  const acceptance: Acceptance = { baseline: structuredClone(baseline), accepted: [], left: [] };
  const byId = new Map(runs.map((run) => [run.id, run]));
  // Keep twice as many runs as a night is compared with (`mostHistory`), so that earlier nights can be judged
  // again.
  const keptRuns = 2 * judgement.rules.mostHistory;
  for (const judged of judgement.cells) {
    const measured = measuredRuns(night, judged.cell, byId).filter(canBeAccepted);
    if (measured.length === 0) {
      acceptance.left.push({ cell: judged.cell, why: 'no run measured' });
      continue;
    }
    const hasChanged = !isUnchanged(judged);
    if (hasChanged && by !== 'hand') continue;
    const byHostClass = (acceptance.baseline.cells[judged.cell] ??= {});
    for (const [hostClass, added] of Map.groupBy(measured, (run) => run.hostClass)) {
      const earlier = hasChanged ? undefined : byHostClass[hostClass];
      byHostClass[hostClass] = withRuns(earlier, added, { night: night.id, by }, keptRuns);
    }
    acceptance.accepted.push({
      cell: judged.cell,
      runs: measured.length,
      afresh: hasChanged,
      largestLoss: Math.max(...measured.map(lossOf)),
      failedChecks: [...new Set(measured.flatMap(harmsOf))].filter((name) => name !== lossCheck).sort(),
    });
  }
  return acceptance;
}

function withRuns(
  earlier: AcceptedRuns | undefined,
  added: readonly RunSummary[],
  last: AcceptedRuns['last'],
  keptRuns: number,
): AcceptedRuns {
  const ids = idsOf(added);
  const runs = appendedOnce(earlier?.runs ?? [], ids).slice(-keptRuns);
  const anchor = last.by === 'hand' ? ids : extendedAnchor(earlier?.anchor ?? [], ids);
  const everByHand = appendedOnce(earlier?.byHand ?? [], last.by === 'hand' ? ids : []);
  const byHand = everByHand.filter((id) => runs.includes(id) || anchor.includes(id));
  return { runs, anchor, byHand, last };
}

function isUnchanged({ verdict, findings }: CellJudgement): boolean {
  const growsSlowly = findings.some(({ kind }) => kind === 'slower');
  return (verdict === 'unchanged' || verdict === 'first-night') && !growsSlowly;
}

function extendedAnchor(anchor: readonly string[], ids: readonly string[]): string[] {
  return anchor.length >= fullAnchorRuns ? [...anchor] : appendedOnce(anchor, ids).slice(0, fullAnchorRuns);
}

function appendedOnce(earlier: readonly string[], ids: readonly string[]): string[] {
  const appended = new Set(ids);
  return [...earlier.filter((id) => !appended.has(id)), ...ids];
}

/** Removes a cell, or all of them, from the accepted history. The records of the runs are not deleted. */
export function resetBaseline(baseline: Baseline, cell?: string): Baseline {
  if (cell === undefined) return emptyBaseline;
  const { [cell]: _removed, ...cells } = baseline.cells;
  return { ...baseline, cells };
}

interface HistoryQuery {
  baseline: Baseline;
  /** All runs of the results folder, oldest first. */
  runs: readonly RunSummary[];
  /** The id of a night. If given, only runs before that night are returned. */
  before?: string;
}

/**
 * Returns the accepted runs by the key of the cell, oldest first.
 * @param which `anchor` selects the fixed set of old runs that is used to detect a slowly growing stall, and
 *   `byHand` the runs that a person has accepted
 */
export function historyOf(
  { baseline, runs, before }: HistoryQuery,
  which: 'runs' | 'anchor' | 'byHand' = 'runs',
): Map<string, RunSummary[]> {
  const nightStart = before === undefined ? -1 : runs.findIndex(({ night }) => night === before);
  const earlier = nightStart === -1 ? runs : runs.slice(0, nightStart);
  const found = new Map<string, RunSummary[]>();
  for (const [cell, byHostClass] of Object.entries(baseline.cells)) {
    const hostClassByRun = new Map(
      Object.entries(byHostClass).flatMap(([hostClass, accepted]) =>
        accepted[which].map((id) => [id, hostClass] as const),
      ),
    );
    const wanted = earlier.filter((run) => hostClassByRun.get(run.id) === run.hostClass);
    if (wanted.length > 0) found.set(cell, wanted);
  }
  return found;
}

/**
 * Returns the runs whose failures a person has accepted, by the key of the cell: those of this night and of
 * earlier nights, on any kind of host. A failure is forgotten once none of the newest `mostHistory` accepted
 * runs has it, so that its return is a regression.
 * @param runs all runs of the results folder, oldest first
 */
export function acceptedFailuresOf(
  baseline: Baseline,
  runs: readonly RunSummary[],
  night: Night,
  { mostHistory }: Rules,
): Map<string, AcceptedFailure[]> {
  const nightEnd = runs.findLastIndex((run) => run.night === night.id);
  const query = { baseline, runs: nightEnd === -1 ? runs : runs.slice(0, nightEnd + 1) };
  const history = historyOf(query);
  const failures = new Map<string, AcceptedFailure[]>();
  for (const [cell, byHand] of historyOf(query, 'byHand')) {
    const newest = (history.get(cell) ?? []).slice(-mostHistory);
    const stillOccurring = new Set(newest.flatMap(harmsOf));
    const accepted = byHand.flatMap((run) => harmsOf(run).map((check) => ({ check, run })));
    failures.set(
      cell,
      accepted.filter(({ check }) => stillOccurring.has(check)),
    );
  }
  return failures;
}

/**
 * Accepts all measured runs of a night as the new normal.
 * @param id default: the newest night
 * @param note called with a message for each record or night that cannot be read
 * @throws UsageError if there is no such night
 */
export async function acceptByHand(
  folder: string,
  id: string | undefined,
  note: (text: string) => void,
): Promise<{ night: Night; acceptance: Acceptance }> {
  const { runs, unreadable } = await openStore(folder).read();
  for (const { run, problem } of unreadable) note(`note: ${run} is skipped: ${problem}`);
  const nights = await nightsInOrder(folder, runs, note);
  const night = id === undefined ? nights.at(-1) : nightNamed(id, nights);
  if (night === undefined) throw new UsageError(`there are no nights in ${folder}`, "'lab nightly' runs one");

  const { rules = Rules.parse({}) } = (await readJudgement(folder, night.id)) ?? {};
  let acceptance: Acceptance = { baseline: emptyBaseline, accepted: [], left: [] };
  await changeBaseline(folder, (baseline) => {
    const query = { baseline, runs, before: night.id };
    const history = historyOf(query);
    const anchors = historyOf(query, 'anchor');
    const acceptedFailures = acceptedFailuresOf(baseline, runs, night, rules);
    const judgement = judgeNight({
      night,
      runs,
      rules,
      history,
      anchors,
      acceptedFailures,
      versionsOf: () => undefined,
    });
    acceptance = acceptNight({ baseline, night, runs, judgement, by: 'hand' });
    return acceptance.baseline;
  });
  return { night, acceptance };
}
