import { join } from 'node:path';
import { z } from 'zod';
import type { Provider } from '../../provider.ts';
import { hostClassOf, isVirtual as isVirtualHost } from '../../results/host-class.ts';
import type { BuiltInFailure } from '../../results/nights/known-failure.ts';
import { isRunOf, sameSettings, type NightCell } from '../../results/nights/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { emptyBaseline, readBaseline } from '../../store/baseline-file.ts';
import { durationsIn, type Durations } from '../../util/time/step-durations.ts';
import { freeOnHost, jobsThatFit, type FreeResources } from '../workers/room.ts';
import { estimateOf, type MeasuredTimes } from './estimate.ts';
import { labNameOf } from './lab-name.ts';
import type { KnownParts, PlannedCell } from './matrix.ts';
import { needsAttention, tasksInOrder, type CellHistory, type Task } from './order.ts';
import type { HasCapacity } from '../scheduler/next-step.ts';
import type { Runner } from '../workers/runner.ts';
import { isFromOlderVersion, type KnownLab, type OwnStack } from '../../run/cluster/lab-folder.ts';
import { validJson } from '../../util/input/strict-schema.ts';
import { readOrEmpty } from '../../util/files/files.ts';
import { cpuFacts } from '../../machines/host/processor.ts';

/** Folders and functions that the command line provides to a night. */
export interface NightHost extends Pick<KnownParts, 'stacks' | 'scenarios'> {
  /** Stacks that the user wrote, by name. */
  ownStacks?: ReadonlyMap<string, OwnStack | undefined>;
  builtInFailureOf?: (planned: PlannedCell) => BuiltInFailure | undefined;
  /** Folder of the labs. */
  home: string;
  /** Folder for images and for cached facts about this host. */
  cache: string;
  /** The results folder. */
  out: string;
  /** The value of --jobs: the number of parallel runs. */
  jobs?: number | undefined;
  withRunner: <T>(inWorkers: boolean, work: (runner: Runner) => Promise<T>) => Promise<T>;
  listLabs: () => Promise<KnownLab[]>;
  note: (text: string) => void;
}

type PlanningHost = Pick<
  NightHost,
  'home' | 'cache' | 'out' | 'listLabs' | 'jobs' | 'note' | 'builtInFailureOf'
>;

/** The runs of a night in order, with their estimated times and the capacity of this host. */
export interface NightPlan {
  cells: NightCell[];
  /** The stack, scenario and settings of each cell, by cell key. */
  planned: ReadonlyMap<string, PlannedCell>;
  tasks: Task[];
  fits: HasCapacity;
  /** The number of runs that execute in parallel. */
  slots: number;
  host: FreeResources;
  hostClass: string;
}

export function durationsOf({ cache }: Pick<NightHost, 'cache'>): Durations {
  return durationsIn(join(cache, 'durations.json'));
}

/**
 * Estimates times, puts the runs in order and calculates how many can run in parallel on this host.
 * @param runs all runs in the results folder, oldest first
 */
export async function planNight(
  { home, cache, out, listLabs, jobs, note, builtInFailureOf }: PlanningHost,
  planned: readonly PlannedCell[],
  provider: Pick<Provider, 'name' | 'expectedHost' | 'copyOptions'>,
  runs: readonly RunSummary[],
): Promise<NightPlan> {
  const expected = (await provider.expectedHost?.()) ?? {
    accelerator: expectedAccelerator(cache, provider.name, runs),
    host: cpuFacts(),
  };
  const hostClass = hostClassOf(expected);
  const isVirtual = isVirtualHost(hostClass);
  const hostRuns = runs.filter((run) => run.hostClass === hostClass);
  const labs = await listLabs();
  const isFrozen: MeasuredTimes['isFrozen'] = (cell) =>
    labs.some(
      ({ description, state }) =>
        description.name === labNameOf(cell) &&
        description.stack === cell.stack &&
        description.provider === provider.name &&
        description.snapshot !== null &&
        state !== 'damaged' &&
        !isFromOlderVersion(description) &&
        sameSettings(description.settings, cell.all),
    );
  const known = { durations: durationsOf({ cache }), isFrozen, isVirtual, runs: isVirtual ? [] : hostRuns };
  const cells = planned.map((each): NightCell => {
    const estimate = estimateOf({ ...each.cell, all: each.settings }, known);
    const builtInFailure = builtInFailureOf?.(each);
    return { ...each.cell, ...(builtInFailure && { builtInFailure }), estimate };
  });
  const byKey = new Map(planned.map((each) => [each.cell.key, each]));
  const host = await freeOnHost({ cache, labs: home }, expected.accelerator);
  const clusters = planned.map(({ stack, settings }) => stack.topology(settings));
  const room = jobsThatFit(jobs, host, clusters);
  if (room.note !== undefined) note(room.note);
  // The judgement reports a baseline that cannot be read.
  const baseline = await readBaseline(out).catch(() => emptyBaseline);
  const tasks = tasksInOrder(cells, (cell) => {
    const accepted = baseline.cells[cell.key]?.[hostClass]?.runs ?? [];
    return pastOf(byKey.get(cell.key), hostRuns, accepted);
  });
  const canCopy = provider.copyOptions !== undefined;
  const slots = Math.min(room.count, canCopy ? tasks.length : new Set(tasks.map(({ lab }) => lab)).size);
  return {
    cells,
    planned: byKey,
    tasks,
    fits: (lab, running) => running.length < slots && (canCopy || !running.includes(lab)),
    slots,
    host,
    hostClass,
  };
}

function pastOf(
  planned: PlannedCell | undefined,
  runs: readonly RunSummary[],
  accepted: readonly string[],
): CellHistory {
  const last = planned && runs.findLast((run) => isRunOf(run, planned.cell, planned.settings));
  if (last === undefined) return { conspicuous: false, lastRun: null };
  // If known failures went first, they would use up the budget of every night.
  const isKnownFailure = last.verdict === 'fail' && accepted.includes(last.id);
  return { conspicuous: needsAttention(last) && !isKnownFailure, lastRun: runs.lastIndexOf(last) };
}

const TestedAccelerator = z.looseObject({ name: z.string() });

/**
 * Guesses which accelerator (e.g. KVM) the night will use: that of the newest run on this CPU model, else the
 * cached result of this host's accelerator test, else emulation (`tcg`), the slowest. The night's first run
 * replaces the guess.
 */
function expectedAccelerator(cache: string, provider: string, runs: readonly RunSummary[]): string {
  const [, ...rest] = hostClassOf({ accelerator: '', host: cpuFacts() }).split(' / ');
  const suffix = ` / ${rest.join(' / ')}`;
  // A host class that starts with `none` belongs to a run whose machines never started.
  const known = runs.findLast(
    (run) => run.provider === provider && run.hostClass.endsWith(suffix) && !run.hostClass.startsWith('none'),
  );
  if (known !== undefined) return known.hostClass.slice(0, -suffix.length);
  return validJson(TestedAccelerator, readOrEmpty(join(cache, 'accelerator.json')))?.name ?? 'tcg';
}
