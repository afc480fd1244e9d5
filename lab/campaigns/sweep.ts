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
  /** Runs the scenario once. The first run of a combination provisions its lab. */
  run(cell: Cell, repeat: Repeat, progress: Progress): Promise<RunRecord>;
  /** Returns true if the sweep should stop after this run and keep the run's lab. */
  shouldKeepLab?: ((record: RunRecord) => boolean) | undefined;
  removeLab(cell: Cell, progress: Progress): Promise<void>;
}

/** The cluster of one combination. */
interface SweptLab {
  cell: Cell;
  title: string;
  /** Runs that are waiting or under way. */
  runsLeft: number;
  state: 'new' | 'used' | 'kept' | 'removed';
}

interface SweepTask {
  lab: string;
  swept: SweptLab;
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
  const { cells, repeat, seed, jobs } = work;
  const labs = cells.map((cell, i): SweptLab => {
    const title = `${namedValues(cell.at)} (${i + 1} of ${cells.length})`;
    return { cell, title, runsLeft: repeat, state: 'new' };
  });
  const removeLab = async (swept: SweptLab, labProgress: Progress): Promise<void> => {
    swept.state = 'removed';
    await work.removeLab(swept.cell, labProgress).catch((error: unknown) => {
      labProgress.note(`its lab could not be removed: ${messageOf(error)}`);
    });
  };
  const runTask = async ({ swept, run }: SweepTask, inner: Progress): Promise<void> => {
    swept.state = 'used';
    const record = await work.run(swept.cell, { seed, run, of: repeat }, inner);
    swept.runsLeft -= 1;
    if (cannotComeUp(record))
      swept.runsLeft -= scheduler.skip((task) => task.swept === swept, 'its lab did not come up').length;
    if (work.shouldKeepLab?.(record) === true) {
      swept.state = 'kept';
      scheduler.skip(() => true, 'a lab is kept');
    } else if (swept.runsLeft === 0) await removeLab(swept, inner);
  };
  const scheduler = openScheduler({
    run: (task: SweepTask) => {
      const { title } = task.swept;
      const stepTitle = repeat === 1 ? title : `${title}, run ${task.run} of ${repeat}`;
      return progress.step(stepTitle, (inner): Promise<void> => runTask(task, inner));
    },
    fits: atMost(jobs),
    signal,
  });
  for (const swept of labs)
    for (let run = 1; run <= repeat; run++) void scheduler.add({ lab: swept.title, swept, run });
  try {
    await scheduler.untilDone();
  } finally {
    for (const swept of labs) if (swept.state === 'used') await removeLab(swept, progress);
  }
  return labs.some(({ state }) => state === 'kept');
}
