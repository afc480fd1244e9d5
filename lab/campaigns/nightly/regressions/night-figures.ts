import type { Rules } from '../../../results/nights/judgement.ts';
import { isVirtual } from '../../../results/host-class.ts';
import { withImplied } from '../../../results/implied-settings.ts';
import { isRunOf, sameSettings, type Night, type NightCell } from '../../../results/nights/night.ts';
import type { RunSummary } from '../../../results/run-summary.ts';
import type { Significance } from './compare-stalls.ts';
import { pooledSpread, spreadWithin } from './small-samples.ts';

/** Stalls of one window of a cell. `window` is null for the first window. */
interface Series {
  window: string | null;
  now: number[];
  before: number[];
}

/**
 * The runs of a cell (a scenario on a stack), grouped by whether and how they can be compared with earlier
 * runs.
 */
export interface CellFigures {
  cell: NightCell;
  /** Virtual time is deterministic, so each run is compared with just one accepted run; see `counterpart`. */
  isVirtual: boolean;
  /** Tonight's runs with the verdict pass or fail. */
  runs: RunSummary[];
  /** Tonight's runs with the verdict unknown. */
  unknown: RunSummary[];
  /** Infrastructure failures. */
  broken: { run: string; summary: RunSummary | undefined }[];
  /** Tonight's runs that were made on a different kind of host than the majority. */
  otherHost: RunSummary[];
  /** Tonight's runs whose record is missing or unreadable. */
  missingRecords: string[];
  /** The accepted runs on any kind of host and with any seed, oldest first. */
  allAccepted: RunSummary[];
  /**
   * Accepted runs on the same kind of host, oldest first. In virtual time, only the counterparts of tonight's
   * runs, in their order.
   */
  history: RunSummary[];
  /** The newest accepted runs on the same kind of host that have tonight's settings, whatever their seed. */
  withSameSettings: RunSummary[];
  series: Series[];
}

export interface NightRuns {
  night: Night;
  /** May contain runs of other nights, which are ignored. */
  runs: readonly RunSummary[];
  /** Accepted runs by the key of the cell, oldest first. */
  history: ReadonlyMap<string, readonly RunSummary[]>;
  rules: Rules;
}

export function figuresOf({ night, runs, history, rules }: NightRuns): CellFigures[] {
  const byId = new Map(runs.map((run) => [run.id, run]));
  return night.cells.map((cell) => {
    const attempts = night.attempts.filter((attempt) => attempt.cell === cell.key);
    const measured = attempts.filter(({ outcome }) => outcome === 'measured');
    const found = measured.flatMap(({ run }) => byId.get(run) ?? []);
    const hostClass = mostFrequent(found.map((run) => run.hostClass)) ?? night.hostClass;
    const onSameHost = found.filter((run) => run.hostClass === hostClass);
    const judged = onSameHost.filter(({ verdict }) => verdict !== 'unknown');
    const tonight = new Set(attempts.map(({ run }) => run));
    const allAccepted = (history.get(cell.key) ?? [])
      .filter(canBeAccepted)
      .filter((run) => run.night !== night.id && !tonight.has(run.id) && isRunOf(run, cell));
    const candidates = allAccepted.filter((run) => run.hostClass === hostClass);
    const accepted = isVirtual(hostClass)
      ? judged.flatMap((run) => counterpart(candidates, run) ?? [])
      : candidates.slice(-rules.mostHistory);
    return {
      cell,
      isVirtual: isVirtual(hostClass),
      runs: judged,
      unknown: onSameHost.filter(({ verdict }) => verdict === 'unknown'),
      broken: attempts
        .filter(({ outcome }) => outcome === 'infrastructure')
        .map(({ run }) => ({ run, summary: byId.get(run) })),
      otherHost: found.filter((run) => run.hostClass !== hostClass),
      missingRecords: measured.map(({ run }) => run).filter((run) => !byId.has(run)),
      allAccepted,
      history: accepted,
      withSameSettings: candidates
        .filter((run) => judged.some((each) => haveSameSettings(each, run)))
        .slice(-rules.mostHistory),
      series: seriesOf(judged, accepted),
    };
  });
}

/**
 * Returns true if a run may be part of a baseline. A run that broke or was interrupted may not, even if its
 * verdict is `fail`.
 */
export function canBeAccepted({ verdict, broken }: RunSummary): boolean {
  return verdict !== 'unknown' && broken === null;
}

export function haveSameSettings(a: RunSummary, b: RunSummary): boolean {
  return sameSettings(withImplied(a.settings), withImplied(b.settings));
}

export function idsOf(runs: readonly { id: string }[]): string[] {
  return runs.map(({ id }) => id);
}

/**
 * Returns the newest of `runs` that has the same fault timing as `run`, i.e. the same seed, repeat number and
 * kind of host.
 */
export function counterpart(runs: readonly RunSummary[], run: RunSummary): RunSummary | undefined {
  return runs.findLast(
    ({ hostClass, seed, repeat }) =>
      hostClass === run.hostClass && seed === run.seed && repeat === run.repeat,
  );
}

function mostFrequent(words: readonly string[]): string | undefined {
  return [...Map.groupBy(words, (word) => word).values()].sort((a, b) => b.length - a.length)[0]?.[0];
}

function seriesOf(runs: readonly RunSummary[], history: readonly RunSummary[]): Series[] {
  // A summary has the first window's stall in `stallSeconds`, and only the later windows in `windows`.
  const laterWindows = new Set(runs.flatMap((run) => run.windows.map(({ name }) => name)));
  return [null, ...laterWindows].map((window) => ({
    window,
    now: stallsOf(runs, window),
    before: stallsOf(history, window),
  }));
}

/** Stalls in a window (default: the first). */
export function stallsOf(runs: readonly RunSummary[], window: string | null = null): number[] {
  return runs.flatMap((run) => {
    if (window === null) return run.stallSeconds ?? [];
    return run.windows.find(({ name }) => name === window)?.stallSeconds ?? [];
  });
}

export function isComparable({ now, before }: Series, { leastHistory }: Rules): boolean {
  return now.length > 0 && before.length >= leastHistory;
}

export function significanceOf(figures: readonly CellFigures[], rules: Rules): Significance {
  const comparable = figures.flatMap(({ series }) => series).filter((each) => isComparable(each, rules));
  return {
    // All comparisons of the night share the accepted rate of false alarms (Bonferroni).
    level: rules.falseAlarmsPerNight / Math.max(1, comparable.length),
    // How much stalls vary from run to run, estimated from all cells together.
    spread: pooledSpread(comparable.map(({ now, before }) => spreadWithin([now, before]))),
  };
}
