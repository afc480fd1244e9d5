import { acceptedFailuresOf, historyOf } from './accept.ts';
import type { NightSources } from './read-nights.ts';
import type { AcceptedFailure } from './failed-checks.ts';
import { figuresOf, stallsOf } from './night-figures.ts';
import type { Judgement, Rules } from '../../../results/nights/judgement.ts';
import type { NightPoint, NightReport } from '../../../results/nights/night-report.ts';
import { inOrderOfHistory, inOrderOfPlan, measuredRuns, type Night } from '../../../results/nights/night.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import type { UnreadableRun } from '../../../results/store.ts';
import { nightNamed } from '../../../store/night-files.ts';
import { distributionOf } from '../../../util/distribution.ts';

/** The number of nights in a sparkline, including the current night. */
const trendNights = 30;

/** A night and its history. This is everything in the night's report except the judgement. */
export interface GatheredNight extends Omit<NightReport, 'judgement'> {
  /** Fixed reference runs, which reveal a slow drift. */
  anchors: ReadonlyMap<string, readonly RunSummary[]>;
  /** All accepted runs before the night. `history` has only those that its runs are compared with. */
  accepted: ReadonlyMap<string, readonly RunSummary[]>;
  acceptedFailures: ReadonlyMap<string, readonly AcceptedFailure[]>;
}

/**
 * Gathers a night and the history before it. Cells and runs are sorted, so that merged shards give the same
 * result as one night.
 * @throws UsageError if there is no such night; the hint suggests a similar id
 */
export function gatherNight(id: string, sources: NightSources, rules: Rules): GatheredNight {
  const found = nightNamed(id, sources.nights);
  const cells = [...found.cells].sort((a, b) => (a.key < b.key ? -1 : 1));
  const night: Night = { ...found, cells, attempts: inOrderOfPlan(cells, found.attempts) };
  const all = inOrderOfHistory(sources.nights, sources.runs);
  const nights = [...all.slice(0, all.indexOf(found)), night].slice(-trendNights);
  const byId = new Map(sources.runs.map((run) => [run.id, run]));
  const runs = night.attempts.flatMap(({ run }) => byId.get(run) ?? []);
  const query = { baseline: sources.baseline, runs: runsBefore(night, sources.runs) };
  const accepted = historyOf(query);

  const history = new Map<string, readonly RunSummary[]>();
  const trend = new Map<string, readonly NightPoint[]>();
  for (const figures of figuresOf({ night, runs, history: accepted, rules })) {
    const { key } = figures.cell;
    history.set(key, figures.history);
    const hostClass = [...figures.runs, ...figures.unknown][0]?.hostClass ?? night.hostClass;
    const points = nights.map((each) => pointOf(each, key, hostClass, byId, sources.earlierVerdicts));
    trend.set(key, points);
  }
  const linked = [runs, ...history.values()].flat().filter((run) => sources.runsWithReport.has(run.id));
  return {
    night,
    runs,
    history,
    anchors: historyOf(query, 'anchor'),
    accepted,
    acceptedFailures: acceptedFailuresOf(sources.baseline, sources.runs, night, rules),
    trend,
    // The links are relative to the night's page in `nights/<night>/`.
    pages: new Map(linked.map((run) => [run.id, `../../${encodeURIComponent(run.id)}/report.html`])),
    unreadable: [...sources.unreadable, ...missingShards(night), ...missingRuns(night, sources)],
  };
}

/** Adds the judgement to the report, and each cell's verdict to the last point of its trend. */
export function judgedNight(
  { anchors: _anchors, accepted: _accepted, acceptedFailures: _failures, ...gathered }: GatheredNight,
  judgement: Judgement,
): NightReport {
  const verdictOf = new Map(judgement.cells.map(({ cell, verdict }) => [cell, verdict]));
  const withVerdict = (key: string, point: NightPoint): NightPoint =>
    point.night === gathered.night.id ? { ...point, judged: verdictOf.get(key) ?? null } : point;
  const trend = new Map(
    [...gathered.trend].map(([key, points]) => [key, points.map((point) => withVerdict(key, point))]),
  );
  return { ...gathered, trend, judgement };
}

function runsBefore(night: Night, runs: readonly RunSummary[]): readonly RunSummary[] {
  const nightRunIds = new Set(night.attempts.map(({ run }) => run));
  const first = runs.findIndex((run) => nightRunIds.has(run.id) || run.night === night.id);
  return first === -1 ? runs : runs.slice(0, first);
}

/** Returns one point of a cell's trend: its result in one night, counting only runs on this kind of host. */
function pointOf(
  night: Night,
  key: string,
  hostClass: string,
  byId: ReadonlyMap<string, RunSummary>,
  judged: NightSources['earlierVerdicts'],
): NightPoint {
  const measured = measuredRuns(night, key, byId).filter((run) => run.hostClass === hostClass);
  return {
    night: night.id,
    startedAt: night.startedAt,
    medianSeconds: distributionOf(stallsOf(measured))?.median ?? null,
    measuredRuns: measured.length,
    verdict:
      (['fail', 'unknown', 'pass'] as const).find((verdict) =>
        measured.some((run) => run.verdict === verdict),
      ) ?? 'not-run',
    judged: judged.get(night.id)?.get(key) ?? null,
  };
}

/** Returns the cells that are missing because their shards were not merged. */
export function missingShards({ cells, leftOut }: Night): UnreadableRun[] {
  const known = new Set(cells.map(({ key }) => key));
  return leftOut.flatMap(({ cell, why }) => (known.has(cell) ? [] : [{ run: cell, problem: why }]));
}

function missingRuns(night: Night, { runs, unreadable }: NightSources): UnreadableRun[] {
  const known = new Set([...runs.map(({ id }) => id), ...unreadable.map(({ run }) => run)]);
  return night.attempts.flatMap(({ run }) =>
    known.has(run) ? [] : { run, problem: 'the record is missing' },
  );
}
