import { withImplied } from '../../lab/results/implied-settings.ts';
import { measuredRuns, type Night } from '../../lab/results/nights/night.ts';
import type { RunRecord, Verdict } from '../../lab/results/record.ts';
import type { RunSummary } from '../../lab/results/run-summary.ts';
import {
  differing,
  errorsOf,
  flatVersions,
  hostWarning,
  pairOf,
  wasReadBack,
  type Difference,
  type RunComparison,
  type SecondsPair,
} from './runs.ts';
import { phaseChanges, phaseMedians, type PhaseChange } from '../night/phases.ts';
import { distributionOf } from '../../lab/util/distribution.ts';
import { sumByName } from '../../lab/util/statistics.ts';
import { countVerdicts } from '../run/verdict.ts';
import { highest, sum } from '../../lab/results/figures.ts';

export interface ComparedNight {
  night: Night;
  /** The runs of the night, in the order in which they are stored. */
  runs: readonly RunSummary[];
}

/** A cell of one night, with the verdicts of its measured runs. */
export interface CellCounts extends Record<Verdict, number> {
  runs: number;
  /** The number of attempts that ended in an infrastructure failure. They are not counted in `runs`. */
  infrastructure: number;
  lost: number;
  damaged: number;
  /** False if there is no run, or the writes of a run were not read back. */
  isLossKnown: boolean;
}

export interface CellComparison {
  cell: string;
  /** null if that night does not have the cell. */
  a: CellCounts | null;
  b: CellCounts | null;
  /** The median stall of the first window in each night. */
  stall: SecondsPair;
  /** The difference between the stalls, as a fraction of the stall in night a. */
  share: number | null;
  /** The median stalls of the other windows, e.g. the failback. */
  windows: { name: string; stall: SecondsPair }[];
  phases: PhaseChange[];
  /**
   * The phase that differs most; null if no difference is known, or if only one night has a time for that
   * phase.
   */
  mostChanged: string | null;
  errors: RunComparison['errors'];
  settings: Difference[];
  /**
   * The packages that differ between the last runs of the nights; null if some differ, but the records that
   * list them are missing.
   */
  versions: Difference[] | null;
}

export interface NightComparison {
  kind: 'nights';
  a: NightSummary;
  b: NightSummary;
  comparable: boolean;
  warnings: string[];
  cells: CellComparison[];
}

type NightSummary = { night: string } & Pick<Night, 'startedAt' | 'hostClass' | 'provider' | 'seed'>;

/** Package versions by a run's `versionsDigest`; undefined if no record with that digest is available. */
type VersionsByDigest = ReadonlyMap<string, RunRecord['versions'] | undefined>;

export function compareNights(
  a: ComparedNight,
  b: ComparedNight,
  versions: VersionsByDigest,
): NightComparison {
  const keys = [...new Set([...a.night.cells, ...b.night.cells].map(({ key }) => key))];
  return {
    kind: 'nights',
    a: summaryOfNight(a.night),
    b: summaryOfNight(b.night),
    comparable: a.night.hostClass === b.night.hostClass,
    warnings: [
      ...hostWarning(a.night.hostClass, b.night.hostClass),
      ...[a, b].flatMap(({ night, runs }) =>
        night.attempts.some(({ run }) => !runs.some(({ id }) => id === run))
          ? [`some records of ${night.id} are missing or unreadable; its figures do not include them`]
          : [],
      ),
    ],
    cells: keys.map((key) => compareCell(key, a, b, versions)),
  };
}

function summaryOfNight({ id, startedAt, hostClass, provider, seed }: Night): NightSummary {
  return { night: id, startedAt, hostClass, provider, seed };
}

function compareCell(
  key: string,
  a: ComparedNight,
  b: ComparedNight,
  versions: VersionsByDigest,
): CellComparison {
  const comparable = a.night.hostClass === b.night.hostClass;
  const runsA = runsOf(key, a);
  const runsB = runsOf(key, b);
  const judgedA = runsA.filter(isJudged);
  const judgedB = runsB.filter(isJudged);
  const stallIn = (name?: string) => pairOf(medianOf(judgedA, name), medianOf(judgedB, name), comparable);
  const stall = stallIn();
  const names = new Set([...judgedA, ...judgedB].flatMap(({ windows }) => windows.map(({ name }) => name)));
  const lastA = runsA.at(-1);
  const lastB = runsB.at(-1);
  const [versionsA, versionsB] = [lastA, lastB].map((run) => run && versions.get(run.versionsDigest));
  const phases = phaseChanges(phaseMedians(judgedA), phaseMedians(judgedB), comparable);
  const largest = highest(phases, (each) => Math.abs((each.nowSeconds ?? 0) - (each.beforeSeconds ?? 0)));
  return {
    cell: key,
    a: countsOf(key, a, runsA),
    b: countsOf(key, b, runsB),
    stall,
    share: stall.difference === null || stall.a === null || stall.a === 0 ? null : stall.difference / stall.a,
    windows: [...names].map((name) => ({ name, stall: stallIn(name) })),
    phases,
    mostChanged: largest?.differenceSeconds && !stall.open ? largest.name : null,
    errors: errorsOf(sumByName(runsA.map((run) => run.errors)), sumByName(runsB.map((run) => run.errors))),
    settings: lastA && lastB ? differing(withImplied(lastA.settings), withImplied(lastB.settings)) : [],
    versions:
      lastA === undefined || lastB === undefined || lastA.versionsDigest === lastB.versionsDigest
        ? []
        : versionsA && versionsB
          ? differing(flatVersions(versionsA), flatVersions(versionsB))
          : null,
  };
}

function runsOf(key: string, { night, runs }: ComparedNight): RunSummary[] {
  return measuredRuns(night, key, new Map(runs.map((run) => [run.id, run])));
}

function countsOf(key: string, { night, runs }: ComparedNight, measured: RunSummary[]): CellCounts | null {
  if (!night.cells.some((each) => each.key === key)) return null;
  const broken = night.attempts.filter((each) => each.cell === key && each.outcome === 'infrastructure');
  const all = [...measured, ...runs.filter(({ id }) => broken.some(({ run }) => run === id))];
  return {
    runs: measured.length,
    ...countVerdicts(measured),
    infrastructure: broken.length,
    lost: sum(all.map(({ lost }) => lost ?? 0)),
    damaged: sum(all.map(({ damaged }) => damaged ?? 0)),
    isLossKnown: measured.length > 0 && measured.every(wasReadBack),
  };
}

/** The times of a run without a verdict are unreliable, e.g. because the host was too busy. */
const isJudged = ({ verdict }: RunSummary): boolean => verdict !== 'unknown';

/** Returns the median stall of a window, by default the first. */
function medianOf(runs: readonly RunSummary[], window?: string) {
  const all = window ? runs.flatMap((run) => run.windows.filter(({ name }) => name === window)) : runs;
  const seconds = distributionOf(all.flatMap(({ stallSeconds }) => stallSeconds ?? []))?.median ?? null;
  return { seconds, open: all.some(({ phases }) => phases.some(({ name }) => name === 'open')) };
}
