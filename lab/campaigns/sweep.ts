import { messageOf } from '../util/errors.ts';
import type { Cell } from '../stack/settings-grid.ts';
import type { Progress } from '../util/progress.ts';
import type { RunRecord } from '../results/record.ts';
import type { Repeat } from '../run/stage/fault-delay.ts';
import { cannotComeUp } from '../run/record/came-up.ts';
import { atMost } from './scheduler/next-step.ts';
import { openScheduler } from './scheduler/scheduler.ts';
import { namedValues } from '../util/text/counted.ts';

/** The parameters and callbacks of a sweep. A "cell" is one combination of settings. */
export interface SweepWork {
  cells: readonly Cell[];
  repeat: number;
  seed: number;
  /** The number of runs that execute in parallel. */
  jobs: number;
  /** Combinations with the same key share a frozen cluster. By default, each has its own. */
  labKeyOf?: (cell: Cell) => string;
  /** Runs the scenario once. The first run on a lab provisions it. */
  run(cell: Cell, repeat: Repeat, progress: Progress): Promise<RunRecord>;
  /** Returns true if the sweep should stop after this run and keep the run's lab. */
  shouldKeepLab?: ((record: RunRecord) => boolean) | undefined;
  removeLab(cell: Cell, progress: Progress): Promise<void>;
}

/** A cluster, and the combinations that run on it. */
interface SweptLab {
  cells: [Cell, ...Cell[]];
  /** Runs that are waiting or under way. */
  runsLeft: number;
  state: 'new' | 'used' | 'kept' | 'removed';
}

interface SweepTask {
  lab: string;
  swept: SweptLab;
  cell: Cell;
  /** The number of the repeat, starting at 1. */
  run: number;
}

/**
 * Runs all combinations. Run k of each combination has the same fault delay, so that only the settings
 * differ. If the lab of a combination does not come up, the sweep continues with the next one.
 * @returns true if the last lab was kept
 * @throws InterruptedError when the signal fires, after the labs are removed
 */
export async function runSweep(work: SweepWork, progress: Progress, signal: AbortSignal): Promise<boolean> {
  const { cells, repeat, seed, jobs, labKeyOf = ({ at }: Cell) => namedValues(at) } = work;
  const labs = [...Map.groupBy(cells, labKeyOf).values()].map((sharing): SweptLab => ({
    cells: sharing,
    runsLeft: sharing.length * repeat,
    state: 'new',
  }));
  const removeLab = async (swept: SweptLab, labProgress: Progress): Promise<void> => {
    swept.state = 'removed';
    await work.removeLab(swept.cells[0], labProgress).catch((error: unknown) => {
      labProgress.note(`its cluster could not be removed: ${messageOf(error)}`);
    });
  };
  const runTask = async ({ swept, cell, run }: SweepTask, inner: Progress): Promise<void> => {
    swept.state = 'used';
    const record = await work.run(cell, { seed, run, of: repeat }, inner);
    swept.runsLeft -= 1;
    if (cannotComeUp(record))
      swept.runsLeft -= scheduler.skip((task) => task.cell === cell, 'its cluster did not come up').length;
    if (work.shouldKeepLab?.(record) === true) {
      swept.state = 'kept';
      scheduler.skip(() => true, 'a cluster is kept');
    } else if (swept.runsLeft === 0) await removeLab(swept, inner);
  };
  const scheduler = openScheduler({
    run: (task: SweepTask) => {
      const title = `${namedValues(task.cell.at)} (${cells.indexOf(task.cell) + 1} of ${cells.length})`;
      const stepTitle = repeat === 1 ? title : `${title}, run ${task.run} of ${repeat}`;
      return progress.step(stepTitle, (inner): Promise<void> => runTask(task, inner));
    },
    fits: atMost(jobs),
    signal,
  });
  for (const swept of labs)
    for (const cell of swept.cells)
      for (let run = 1; run <= repeat; run++) void scheduler.add({ lab: labKeyOf(cell), swept, cell, run });
  try {
    await scheduler.untilDone();
  } finally {
    for (const swept of labs) if (swept.state === 'used') await removeLab(swept, progress);
  }
  return labs.some(({ state }) => state === 'kept');
}
