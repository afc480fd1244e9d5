import type { Night } from '../../results/nights/night.ts';
import { formatDuration } from '../../util/time/duration.ts';
import type { Task } from './order.ts';
import { groupBy } from '../../util/group-by.ts';

/**
 * Returns true if a run can start now on the lab with this name. `running` has the lab name of each run that
 * is under way.
 */
export type HasCapacity = (lab: string, running: readonly string[]) => boolean;

interface ScheduleState {
  /** Names of the labs that are already provisioned. */
  ready: ReadonlySet<string>;
  /** The lab of each run that is under way. */
  running: readonly string[];
  /** The time that is left of the night's budget; undefined if there is no budget. */
  leftSeconds: number | undefined;
}

type Step =
  | { kind: 'start'; task: Task }
  /** Skip the task, because not enough time is left. */
  | { kind: 'skip'; task: Task; why: string }
  /** Nothing can start until a running task ends, or nothing is left. */
  | { kind: 'wait' };

/**
 * Picks the first task that the host has capacity for, preferring tasks that need not wait for another run to
 * provision their lab. A task that would not finish in time is skipped; a shorter task may still fit.
 */
export function nextStep(pending: readonly Task[], state: ScheduleState, fits: HasCapacity): Step {
  const { ready, running } = state;
  const hasRoom = ({ lab }: Task): boolean => fits(lab, running);
  const task =
    pending.find((each) => (ready.has(each.lab) || !running.includes(each.lab)) && hasRoom(each)) ??
    pending.find(hasRoom);
  if (task === undefined) return { kind: 'wait' };
  const needed = secondsOf(task, state.ready);
  if (state.leftSeconds === undefined || needed <= state.leftSeconds) return { kind: 'start', task };
  const why = `it takes about ${formatDuration(needed)}, more than the budget had left`;
  return { kind: 'skip', task, why };
}

function secondsOf({ cell: { estimate }, lab }: Task, ready: ReadonlySet<string>): number {
  return estimate.runSeconds + (ready.has(lab) ? 0 : estimate.provisionSeconds);
}

/** Labs that are already provisioned, according to the estimates. */
export function readyLabs(tasks: readonly Task[]): Set<string> {
  return new Set(tasks.filter(({ cell }) => cell.estimate.provisionSeconds === 0).map(({ lab }) => lab));
}

interface Forecast {
  seconds: number;
  /** In the order in which they start. */
  starts: { task: Task; atSeconds: number }[];
  leftOut: { task: Task; why: string }[];
}

/** Simulates a night in which everything takes as long as estimated. */
export function forecast(
  tasks: readonly Task[],
  options: { ready?: ReadonlySet<string>; budgetSeconds?: number | undefined; fits: HasCapacity },
): Forecast {
  const { ready = readyLabs(tasks), budgetSeconds, fits } = options;
  const pending = [...tasks];
  const provisioned = new Set(ready);
  const running = new Map<Task, number>(); // The time at which each running task will end.
  const result: Omit<Forecast, 'seconds'> = { starts: [], leftOut: [] };
  let now = 0;
  for (;;) {
    const leftSeconds = budgetSeconds === undefined ? undefined : Math.max(0, budgetSeconds - now);
    const labs = [...running.keys()].map(({ lab }) => lab);
    const step = nextStep(pending, { ready: provisioned, running: labs, leftSeconds }, fits);
    if (step.kind === 'wait') {
      const [task, ends] = [...running].sort((a, b) => a[1] - b[1])[0] ?? [];
      if (task === undefined || ends === undefined) return { seconds: now, ...result };
      running.delete(task);
      provisioned.add(task.lab);
      now = ends;
      continue;
    }
    pending.splice(pending.indexOf(step.task), 1);
    if (step.kind === 'skip') result.leftOut.push({ task: step.task, why: step.why });
    else {
      result.starts.push({ task: step.task, atSeconds: now });
      running.set(step.task, now + secondsOf(step.task, provisioned));
    }
  }
}

/** Counts the skipped repeats of each cell and reason. */
export function countSkipped(skipped: readonly { task: Task; why: string }[]): Night['leftOut'] {
  const groups = groupBy(skipped, ({ task, why }) => `${task.cell.key} ${why}`);
  return [...groups.values()].map((runsOfCell) => ({
    cell: runsOfCell[0].task.cell.key,
    repeats: runsOfCell.length,
    why: runsOfCell[0].why,
  }));
}
