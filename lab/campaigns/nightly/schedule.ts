import type { Night } from '../../results/nights/night.ts';
import { nextStep, secondsOf, type HasCapacity, type TimeLimit } from '../scheduler/next-step.ts';
import type { Task } from './order.ts';

/** Returns the scheduler's limit for a night's budget; undefined if there is no budget. */
export function limitOf(seconds: number | undefined): TimeLimit<Task> | undefined {
  return seconds === undefined ? undefined : { seconds, estimateOf: ({ cell }) => cell.estimate };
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
    const step = nextStep(pending, { ready: provisioned, running: labs, left: limitOf(leftSeconds) }, fits);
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
      running.set(step.task, now + secondsOf(step.task.cell.estimate, provisioned.has(step.task.lab)));
    }
  }
}

/** Counts the skipped repeats of each cell and reason. */
export function countSkipped(skipped: readonly { task: Task; why: string }[]): Night['leftOut'] {
  const groups = Map.groupBy(skipped, ({ task, why }) => `${task.cell.key} ${why}`);
  return [...groups.values()].map((runsOfCell) => ({
    cell: runsOfCell[0].task.cell.key,
    repeats: runsOfCell.length,
    why: runsOfCell[0].why,
  }));
}
