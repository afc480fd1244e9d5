import { randomInt } from 'node:crypto';
import type { Provider } from '../../provider.ts';
import { failedCells, isRunOf, type Night, type NightCell } from '../../results/nights/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { ensureEditionRuns } from '../../stack/editions.ts';
import { resolveSettings } from '../../stack/settings.ts';
import { nightNamed, readNights } from '../../store/night-files.ts';
import { openStore } from '../../store/open-store.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { HostError, UsageError } from '../../util/errors.ts';
import { withConcealedCommands } from '../../store/migrations/older-commands.ts';
import { idTime } from '../../util/ids/id-time.ts';
import type { LoadedNightConfig } from './config.ts';
import { nightMatrix, type Matrix, type NightOverrides, type PlannedCell } from './matrix.ts';
import { planNight, type NightHost, type NightPlan } from './plan-night.ts';
import { withUnlistedRuns, type UnlistedRun } from './outcome.ts';
import { splitCells, type Shard } from './shard.ts';
import { nightsInOrder } from './regressions/read-nights.ts';

export interface PreparedNight {
  night: Night;
  plan: NightPlan;
  provider: Provider;
  /** Combinations that do not apply, and why. */
  without: Matrix['without'];
}

export interface NewNight {
  loadedConfig: LoadedNightConfig;
  choice: NightOverrides;
  shard: Shard | null;
  seed: number | undefined;
  /** Also true if the kind of time is not known yet, e.g. on a host that has never started a machine. */
  mayRunInVirtualTime: boolean;
  maxStallSeconds: number | undefined;
}

/**
 * In virtual time, every night uses this seed. Faults are then injected at the same moments, so that each run
 * can be compared with the corresponding run of an earlier night.
 */
const virtualSeed = 1;

/** A fixed seed does no harm in real time, but a new one in virtual time leaves nothing to compare with. */
export function seedOfNight({ mayRunInVirtualTime }: Pick<NewNight, 'mayRunInVirtualTime'>): number {
  return mayRunInVirtualTime ? virtualSeed : randomInt(2 ** 32);
}

/** @throws UsageError for a mistake in nightly.yaml or on the command line */
export async function newNight(
  host: NightHost,
  provider: Provider,
  { loadedConfig, choice, shard, seed: givenSeed, mayRunInVirtualTime, maxStallSeconds }: NewNight,
): Promise<PreparedNight> {
  const { cells: all, without } = nightMatrix(loadedConfig, choice, { ...host, provider });
  if (all.length === 0)
    throw new UsageError(
      without.some(({ isExcluded }) => isExcluded)
        ? 'nothing to run: all cells that apply are excluded'
        : 'nothing to run: no scenario applies to these stacks',
      without.length === 0
        ? "--scenarios only chooses among the scenarios that nightly.yaml lists for a stack; see 'lab nightly --list'"
        : without.map(({ cell, why }) => `${cell}: ${why}`).join('; '),
    );
  const allCells = all.map(({ cell }) => cell);
  const ownCells = shard === null ? allCells : (splitCells(allCells, shard.of)[shard.index - 1] ?? []);
  const cells = all.filter(({ cell }) => ownCells.includes(cell));
  const plan = await planNight(host, cells, provider, await openStore(host.out).summaries());
  const seed = givenSeed ?? seedOfNight({ mayRunInVirtualTime });
  const night = nightOf(plan, provider, { seed, shard, maxStallSeconds });
  return { night, plan, provider, without };
}

function nightOf(
  { cells, hostClass }: NightPlan,
  provider: Provider,
  { seed, shard, maxStallSeconds }: Pick<Night, 'seed' | 'shard' | 'maxStallSeconds'>,
): Night {
  const startedAt = new Date();
  return {
    schema: 1,
    id: nightId(startedAt, shard),
    startedAt: startedAt.toISOString(),
    endedAt: null,
    hostClass,
    provider: provider.name,
    seed,
    ...(maxStallSeconds === undefined ? {} : { maxStallSeconds }),
    shard,
    cells,
    attempts: [],
    leftOut: [],
  };
}

/**
 * Plans a night that repeats the cells that did not pass in the newest night, with the same settings and
 * seed.
 * @throws UsageError if there is no night
 */
export async function planRerunOfFailed(
  host: NightHost,
  openProvider: (night: Night) => Promise<Provider>,
): Promise<{ of: string; prepared: PreparedNight | undefined }> {
  const runs = await openStore(host.out).summaries();
  const last = (await nightsInOrder(host.out, runs, host.note)).findLast(
    ({ attempts }) => attempts.length > 0,
  );
  if (last === undefined)
    throw new UsageError(`there is no night in ${host.out}`, "start one with 'lab nightly'");
  const cells = failedCells(last, runs);
  if (cells.length === 0) return { of: last.id, prepared: undefined };
  const provider = await openProvider(last);
  const plan = await planNight(host, resolveCells(host, cells), provider, runs);
  const night = nightOf(plan, provider, { ...last, shard: null });
  return { of: last.id, prepared: { night, plan, provider, without: [] } };
}

/**
 * Plans the rest of an interrupted night.
 * @param id default: the latest unfinished night
 */
export async function resumedNight(
  host: NightHost,
  id: string | undefined,
  openProvider: (night: Night) => Promise<Provider>,
): Promise<PreparedNight> {
  const runs = await openStore(host.out).summaries();
  const interrupted = nightToResume(await nightsInOrder(host.out, runs, host.note), id);
  const planned = resolveCells(host, interrupted.cells);
  const provider = await openProvider(interrupted);
  const plan = await planNight(host, planned, provider, runs);
  ensureSameHost(interrupted, plan.hostClass);
  const night = withUnlistedRuns(interrupted, runsOf(interrupted, planned, runs));
  return { night: { ...night, cells: plan.cells, hostClass: plan.hostClass }, plan, provider, without: [] };
}

/**
 * Returns the night with this id or, without an id, the newest unfinished night.
 * @throws UsageError if there is none
 */
export function nightToResume(nights: readonly Night[], id: string | undefined): Night {
  if (id !== undefined) return nightNamed(id, nights);
  const unfinished = nights.findLast(({ endedAt }) => endedAt === null);
  if (unfinished !== undefined) return unfinished;
  throw new UsageError('there is no unfinished night to resume', "start a new one with 'lab nightly'");
}

/**
 * @throws HostError if the night was started on another kind of host: its runs could not be compared with
 *   each other
 */
export function ensureSameHost(night: Night, hostClass: string): void {
  if (night.attempts.length === 0 || night.hostClass === hostClass) return;
  throw new HostError(
    `${night.id} was started on ${night.hostClass}, but this host is ${hostClass}`,
    "resume it there, or start a new night with 'lab nightly'",
  );
}

/**
 * Looks up the stack and scenario of each cell of an earlier night.
 * @throws UsageError if a stack or scenario no longer exists
 */
function resolveCells({ stacks, scenarios }: NightHost, cells: readonly NightCell[]): PlannedCell[] {
  return cells.map(({ estimate: _estimate, builtInFailure: _failure, ...cell }) => {
    const stack = named('stack', cell.stack, stacks);
    ensureEditionRuns(stack, cell.edition);
    const scenario = named('scenario', cell.scenario, scenarios);
    return {
      cell: withConcealedCommands(cell),
      stack,
      scenario,
      settings: resolveSettings(stack, cell.settings),
    };
  });
}

/**
 * Returns the stored runs of a night. Those that finished just before it was killed are missing from
 * night.json.
 */
function runsOf(night: Night, planned: readonly PlannedCell[], runs: readonly RunSummary[]): UnlistedRun[] {
  return runs
    .filter((run) => run.night === night.id)
    .map((run) => {
      const matching = planned.filter(({ cell, settings }) => isRunOf(run, cell, settings));
      return { run, cells: matching.map(({ cell }) => cell.key), repeat: run.repeat };
    });
}

/**
 * Returns the night with an unused id. Its id may be taken if another night started in the same second, or if
 * a clock was set back.
 */
export async function withFreeId(out: string, night: Night): Promise<Night> {
  const { nights, unreadable } = await readNights(out);
  const taken = new Set([...nights.map(({ id }) => id), ...unreadable.map((each) => each.night)]);
  const startedAt = new Date(night.startedAt);
  while (taken.has(nightId(startedAt, night.shard))) startedAt.setSeconds(startedAt.getSeconds() + 1);
  return { ...night, id: nightId(startedAt, night.shard) };
}

function nightId(startedAt: Date, shard: Night['shard']): string {
  return `night-${idTime(startedAt)}${shard === null ? '' : `-${shard.index}of${shard.of}`}`;
}
