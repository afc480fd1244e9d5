import { withStallsUntilRepair } from '../../lab/results/clients/final-repair.ts';
import { withImplied } from '../../lab/results/implied-settings.ts';
import type { RunRecord, Verdict, Window } from '../../lab/results/record.ts';
import { standingOf, type Standing } from '../run/explain/prediction.ts';
import { UsageError } from '../../lab/util/errors.ts';
import { distributionOf, type Distribution } from '../../lab/util/distribution.ts';
import { countVerdicts, shownVerdict } from '../run/verdict.ts';
import { windowsOfAllServices } from '../../lab/results/clients/service-windows.ts';
import { seedsOf, summarisePhases, type PhaseSummary } from '../repeats/repeats.ts';
import { isStallUnfinished } from '../../lab/results/clients/window-stall.ts';

type Value = string | number | boolean;

/** Runs of one scenario on one stack with different settings. */
export interface Sweep extends Pick<RunRecord, 'stack' | 'edition' | 'scenario'> {
  accelerators: string[];
  seeds: number[];
  /** Settings that differ between the runs, with their values in order. */
  axes: { name: string; values: Value[] }[];
  /** Settings that all runs share. */
  constant: RunRecord['settings'];
  cells: SweptCell[];
  /** Names of the windows, in order. */
  windows: string[];
}

/** All runs of one combination of settings. */
export interface SweptCell {
  /** This cell's value for each setting that varies, e.g. `{ deadtime: 5 }`. */
  at: Record<string, Value>;
  verdicts: Record<Verdict, number>;
  runs: { id: string; verdict: Verdict }[];
  windows: SweptWindow[];
  /** Reasons of infrastructure failures. */
  broken: string[];
}

export interface SweptWindow {
  name: string;
  /**
   * The stall of each run that passed or failed. `open`: it had not ended. `standing`: how it compares with
   * the prediction.
   */
  measured: { id: string; seconds: number; open: boolean; verdict: Verdict; standing: Standing }[];
  distribution: Distribution | null;
  /** The phases of the measured stalls. */
  phases: PhaseSummary[];
  /** The stall predicted for the first run of the combination. */
  predicted: NonNullable<Window['prediction']> | null;
  /** The budget of the first run. In virtual time, those of the other runs can differ. */
  budgetSeconds: number;
}

/** `Stall by deadtime and keepalive`. */
export function sweepTitle({ axes }: Pick<Sweep, 'axes'>): string {
  return axes.length === 0
    ? 'Stall (only one combination of settings has run)'
    : `Stall by ${axes.map((axis) => axis.name).join(' and ')}`;
}

/** @throws UsageError if there are no records, or if they are from different stacks or scenarios */
export function sweepOf(records: readonly RunRecord[]): Sweep {
  const first = records[0];
  if (first === undefined) throw new UsageError('the sweep has no runs');
  const other = records.find(
    (record) =>
      record.stack !== first.stack || record.edition !== first.edition || record.scenario !== first.scenario,
  );
  if (other !== undefined)
    throw new UsageError(
      `${first.id} (${first.scenario} on ${first.stack}, ${first.edition}) and ${other.id} (${other.scenario} on ${other.stack}, ${other.edition}) are not from the same sweep`,
      'name the folder of one sweep',
    );
  const names = [...new Set(records.flatMap((record) => Object.keys(record.settings)))];
  const valuesOf = (name: string): Value[] =>
    [...new Set(records.map((record) => settingOf(record, name)))].sort(ascending);
  const axes = names
    .map((name) => ({ name, values: valuesOf(name) }))
    .filter(({ values }) => values.length > 1);
  const constant = Object.fromEntries(
    Object.entries(first.settings).filter(([name]) => !axes.some((axis) => axis.name === name)),
  );
  const axisValuesOf = (record: RunRecord): SweptCell['at'] =>
    Object.fromEntries(axes.map(({ name }) => [name, settingOf(record, name)]));
  const cells = [...Map.groupBy(records, (record) => JSON.stringify(axisValuesOf(record))).values()]
    .map((runs) => cellOf(axisValuesOf(runs[0]), runs))
    .sort((a, b) => {
      const differing = axes.find(({ name }) => a.at[name] !== b.at[name]);
      return differing === undefined ? 0 : ascending(a.at[differing.name] ?? '', b.at[differing.name] ?? '');
    });
  return {
    stack: first.stack,
    edition: first.edition,
    scenario: first.scenario,
    accelerators: [...new Set(records.map((record) => record.accelerator))].filter((each) => each !== 'none'),
    seeds: seedsOf(records),
    axes,
    constant,
    cells,
    windows: [...new Set(records.flatMap((record) => windowsOfAllServices(record).map(({ name }) => name)))],
  };
}

function cellOf(at: Record<string, Value>, records: readonly RunRecord[]): SweptCell {
  const runs = [...records].sort((a, b) => (a.id < b.id ? -1 : 1));
  const windows = runs.flatMap((run) =>
    windowsOfAllServices(withStallsUntilRepair(run)).map((window) => ({ run, window })),
  );
  return {
    at,
    verdicts: countVerdicts(runs),
    runs: runs.map((run) => ({ id: run.id, verdict: shownVerdict(run) })),
    windows: [...Map.groupBy(windows, ({ window }) => window.name)].map(([name, ofRuns]) =>
      windowOf(name, ofRuns),
    ),
    broken: runs.flatMap((run) => run.broken?.split('\n')[0] ?? []),
  };
}

function windowOf(name: string, ofRuns: readonly { run: RunRecord; window: Window }[]): SweptWindow {
  const stalled = ofRuns.filter(
    ({ run, window }) => shownVerdict(run) !== 'unknown' && window.stallSeconds !== null,
  );
  const measured = stalled.map(({ run, window }) => ({
    id: run.id,
    seconds: window.stallSeconds ?? 0,
    open: isStallUnfinished(window),
    verdict: shownVerdict(run),
    standing: standingOf(window),
  }));
  return {
    name,
    measured,
    distribution: distributionOf(measured.map((each) => each.seconds)),
    phases: summarisePhases(stalled.map(({ window }) => window)),
    predicted: ofRuns[0]?.window.prediction ?? null,
    budgetSeconds: ofRuns[0]?.window.budget.seconds ?? 0,
  };
}

/** Returns an empty text for a setting that the run did not have. */
function settingOf({ settings }: RunRecord, name: string): Value {
  return withImplied(settings)[name] ?? '';
}

const unitFactors: Record<string, number> = { ms: 0.001, m: 60, min: 60, h: 3600, M: 1024, G: 1024 ** 2 };

/**
 * Sorts numbers, times such as 500ms and sizes such as 1G by their amount, and other values alphabetically.
 */
function ascending(a: Value, b: Value): number {
  const amount = (text: string): number => parseFloat(text) * (unitFactors[text.replace(/^[\d.]+/, '')] ?? 1);
  return amount(String(a)) - amount(String(b)) || String(a).localeCompare(String(b), 'en');
}
