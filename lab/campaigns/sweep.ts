import { InterruptedError, messageOf } from '../util/errors.ts';
import type { Cell } from '../stack/settings-grid.ts';
import type { Progress } from '../util/progress.ts';
import type { RunRecord } from '../results/record.ts';
import type { Repeat } from '../run/stage/fault-delay.ts';
import { cannotComeUp } from '../run/record/came-up.ts';
import { runInParallel } from './workers/side-by-side.ts';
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

/**
 * Runs all combinations. Run k of each combination has the same fault delay, so that only the settings
 * differ. If the lab of a combination does not come up, the sweep continues with the next one.
 * @returns true if the last lab was kept
 * @throws InterruptedError when the signal fires, after the labs are removed
 */
export async function runSweep(work: SweepWork, progress: Progress, signal: AbortSignal): Promise<boolean> {
  const { cells, repeat, seed, jobs } = work;
  const labs = cells.map((cell, i) => {
    const title = `${namedValues(cell.at)} (${i + 1} of ${cells.length})`;
    return { cell, title, runsLeft: repeat, running: 0, state: 'new' };
  });
  const removeLab = async (lab: (typeof labs)[number], labProgress: Progress): Promise<void> => {
    lab.state = 'removed';
    await work.removeLab(lab.cell, labProgress).catch((error: unknown) => {
      labProgress.note(`its lab could not be removed: ${messageOf(error)}`);
    });
  };
  const isKept = (): boolean => labs.some(({ state }) => state === 'kept');
  try {
    await runInParallel(
      labs.flatMap((lab) => Array.from({ length: repeat }, (_, i) => ({ lab, run: i + 1 }))),
      { jobs, clusterOf: ({ lab }) => lab, isWanted: ({ lab }) => lab.runsLeft > 0 && !isKept() },
      async ({ lab, run }) => {
        if (signal.aborted) throw new InterruptedError();
        Object.assign(lab, { state: 'used', runsLeft: lab.runsLeft - 1, running: lab.running + 1 });
        const title = repeat === 1 ? lab.title : `${lab.title}, run ${run} of ${repeat}`;
        await progress.step(title, async (inner) => {
          const record = await work.run(lab.cell, { seed, run, of: repeat }, inner);
          lab.running -= 1;
          if (cannotComeUp(record)) lab.runsLeft = 0;
          if (work.shouldKeepLab?.(record) === true) lab.state = 'kept';
          else if (lab.runsLeft + lab.running === 0) await removeLab(lab, inner);
        });
      },
    );
  } finally {
    for (const lab of labs) if (lab.state === 'used') await removeLab(lab, progress);
  }
  return isKept();
}
