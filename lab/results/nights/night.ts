import { z } from 'zod';
import { isSameSetting } from '../command-settings.ts';
import { BuiltInFailure } from './known-failure.ts';
import type { RunSummary } from '../run-summary.ts';

export const maxShards = 100;

/**
 * Ids of runs and nights become folder names. Results may come from other machines, so paths and hidden names
 * are rejected.
 */
const FolderName = z.string().regex(/^[a-z0-9][\w.-]*$/i, 'not the name of a folder');

/**
 * One scenario on one stack with one set of settings, which a night runs repeatedly. Runs with the same
 * key are compared from night to night. The key excludes the settings, so that the effect of a changed
 * setting is noticed.
 */
export const NightCell = z.strictObject({
  /** For example `heartbeat-sarge/hard-halt`. */
  key: z.string(),
  stack: z.string(),
  edition: z.enum(['period', 'current']),
  /** Distinguishes variants of the same stack in a night; null for the variant without a label. */
  label: z.string().nullable(),
  scenario: z.string(),
  /** Settings that were set explicitly; the rest are defaults. */
  settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  repeats: z.int().positive(),
  /**
   * Present if the cell is known to fail, and has a built-in stack with default settings and a built-in
   * scenario.
   */
  builtInFailure: BuiltInFailure.optional(),
  /**
   * Estimated seconds of one run, and of provisioning its lab. `from` says in words what they are based on,
   * e.g. earlier runs.
   */
  estimate: z.strictObject({ runSeconds: z.number(), provisionSeconds: z.number(), from: z.string() }),
});
export type NightCell = z.infer<typeof NightCell>;

/** One attempt to run a cell once. */
export const Attempt = z.strictObject({
  cell: z.string(),
  /** Which repeat, from 1. */
  repeat: z.int().positive(),
  /** 1, or 2 after an infrastructure failure. */
  attempt: z.int().positive(),
  /** Id of the run. */
  run: FolderName,
  /**
   * `measured`: a record that can be judged; `infrastructure`: the test setup failed, or the host was too
   * busy to measure on.
   */
  outcome: z.enum(['measured', 'infrastructure']),
});
export type Attempt = z.infer<typeof Attempt>;

/**
 * A night: its planned runs and those done so far. Rewritten after each attempt, so that it can be resumed.
 */
export const Night = z.strictObject({
  schema: z.literal(1),
  /** `night-20261122T010000Z`, with `-1of3` for a shard. */
  id: FolderName,
  /** ISO 8601, UTC. */
  startedAt: z.string(),
  /** null while it runs, or when it was killed. */
  endedAt: z.string().nullable(),
  hostClass: z.string(),
  provider: z.string(),
  seed: z.int().nonnegative(),
  /** The longest stall that passes; absent if it is calculated from the settings of each stack. */
  maxStallSeconds: z.number().positive().optional(),
  shard: z.strictObject({ index: z.int().positive(), of: z.int().positive().max(maxShards) }).nullable(),
  cells: z.array(NightCell),
  attempts: z.array(Attempt),
  /** Repeats of cells that the time budget or an interruption left out, with the reason. */
  leftOut: z.array(z.strictObject({ cell: z.string(), repeats: z.int().positive(), why: z.string() })),
});
export type Night = z.infer<typeof Night>;

/** `heartbeat-sarge/hard-halt`; with a label, `heartbeat-sarge+serial/hard-halt`. */
export function cellKey(cell: Pick<NightCell, 'stack' | 'label' | 'scenario'>): string {
  return `${variantNameOf(cell)}/${cell.scenario}`;
}

/** The key of a cell without its scenario, e.g. `heartbeat-sarge+slow`. */
export function variantNameOf({ stack, label }: Pick<NightCell, 'stack' | 'label'>): string {
  return `${stack}${label === null ? '' : `+${label}`}`;
}

/**
 * Returns true if a run of any night belongs to this cell. Records have no labels, so variants are told apart
 * by their settings.
 * @param settings all settings of the cell; if omitted, runs with other settings count too
 */
export function isRunOf(
  run: Pick<RunSummary, 'stack' | 'edition' | 'scenario' | 'settings'>,
  cell: Pick<NightCell, 'stack' | 'scenario'>,
  settings?: RunSummary['settings'],
): boolean {
  return (
    run.stack === cell.stack &&
    run.edition === 'current' &&
    run.scenario === cell.scenario &&
    (settings === undefined || sameSettings(run.settings, settings))
  );
}

/** Returns the measured runs of a cell, except those whose record is missing. */
export function measuredRuns(night: Night, key: string, byId: ReadonlyMap<string, RunSummary>): RunSummary[] {
  return night.attempts
    .filter(({ cell, outcome }) => cell === key && outcome === 'measured')
    .flatMap(({ run }) => byId.get(run) ?? []);
}

/**
 * Returns the cells in which a measured run did not pass or has no record, or no run could be measured. Cells
 * that never ran do not count.
 */
export function failedCells(
  { cells, attempts }: Pick<Night, 'cells' | 'attempts'>,
  runs: readonly Pick<RunSummary, 'id' | 'verdict'>[],
): NightCell[] {
  const passed = new Set(runs.filter(({ verdict }) => verdict === 'pass').map(({ id }) => id));
  return cells.filter(({ key }) => {
    const cellAttempts = attempts.filter(({ cell }) => cell === key);
    const measured = cellAttempts.filter(({ outcome }) => outcome === 'measured');
    return cellAttempts.length > 0 && (measured.length === 0 || measured.some(({ run }) => !passed.has(run)));
  });
}

export function sameSettings(a: RunSummary['settings'], b: RunSummary['settings']): boolean {
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length && names.every((name) => isSameSetting(name, a[name], b[name]))
  );
}

/**
 * Sorts nights by the position of their first run in the store, oldest first, so that clock changes do not
 * affect the order. Nights without a run come last, sorted by id.
 * @param runs in the order of the store
 */
export function inOrderOfHistory<T extends Pick<Night, 'id'>>(
  nights: readonly T[],
  runs: readonly Pick<RunSummary, 'night'>[],
): T[] {
  const first = new Map<string, number>();
  for (const [i, { night }] of runs.entries()) if (night !== null && !first.has(night)) first.set(night, i);
  const position = ({ id }: T): number => first.get(id) ?? runs.length;
  return nights.toSorted((a, b) => position(a) - position(b) || (a.id < b.id ? -1 : 1));
}

/** Sorts attempts by cell, repeat and attempt number, regardless of where and when they ran. */
export function inOrderOfPlan(
  cells: readonly Pick<NightCell, 'key'>[],
  attempts: readonly Attempt[],
): Attempt[] {
  const position = new Map(cells.map(({ key }, i) => [key, i]));
  const rank = ({ cell }: Attempt): number => position.get(cell) ?? cells.length;
  return [...attempts].sort((a, b) => rank(a) - rank(b) || a.repeat - b.repeat || a.attempt - b.attempt);
}
