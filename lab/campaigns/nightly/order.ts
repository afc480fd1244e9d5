import type { NightCell } from '../../results/nights/night.ts';
import type { RunSummary } from '../../results/run-summary.ts';
import { labNameOf } from './lab-name.ts';
import { lossOf } from '../../results/record.ts';

/** One planned run of a cell (a scenario on a stack). */
export interface Task {
  cell: NightCell;
  /** The number of the repeat, starting at 1. */
  repeat: number;
  lab: string;
}

export interface CellHistory {
  /** True if the cell's last run did not pass, or lost writes. */
  conspicuous: boolean;
  /**
   * Position of the cell's newest run in the history; null if it never ran with these settings on this kind
   * of host.
   */
  lastRun: number | null;
}

/** True for a run that did not pass, or lost writes. The cell of such a run goes first in the next night. */
export function needsAttention(run: Pick<RunSummary, 'verdict' | 'lost' | 'damaged'>): boolean {
  return run.verdict !== 'pass' || lossOf(run) > 0;
}

/**
 * Sorts all repeats of all cells, the most important first:
 *
 * 1. first repeats of cells whose last run was conspicuous (see `needsAttention`), then of cells that never
 *    ran,
 * 2. first repeats of the other cells, the least recently run first,
 * 3. second repeats of all cells, and so on.
 *
 * Within each pass, cells of the same lab stay together, because changing labs takes time. A pass starts with
 * the lab that the previous pass ended with, then continues with the lab of the most urgent cell.
 */
export function tasksInOrder(cells: readonly NightCell[], pastOf: (cell: NightCell) => CellHistory): Task[] {
  const ranked = cells.map((cell) => {
    const { conspicuous, lastRun } = pastOf(cell);
    const rank = conspicuous ? 0 : lastRun === null ? 1 : 2;
    return { cell, lab: labNameOf(cell), rank, lastRun: lastRun ?? -1 };
  });
  const mostRepeats = Math.max(0, ...cells.map(({ repeats }) => repeats));
  const passes = [
    { repeat: 1, cells: ranked.filter(({ rank }) => rank < 2) },
    { repeat: 1, cells: ranked.filter(({ rank }) => rank === 2) },
  ];
  for (let repeat = 2; repeat <= mostRepeats; repeat++)
    passes.push({ repeat, cells: ranked.filter(({ cell }) => cell.repeats >= repeat) });
  const tasks: Task[] = [];
  for (const pass of passes) {
    const sorted = [...pass.cells].sort((a, b) => a.rank - b.rank || a.lastRun - b.lastRun);
    const labOrder = new Set([...tasks.slice(-1), ...sorted].map(({ lab }) => lab));
    for (const lab of labOrder)
      for (const { cell } of sorted.filter((each) => each.lab === lab))
        tasks.push({ cell, repeat: pass.repeat, lab });
  }
  return tasks;
}
