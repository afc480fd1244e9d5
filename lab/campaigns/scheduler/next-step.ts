import { formatDuration } from '../../util/time/duration.ts';

/** A run that waits for its turn. Tasks with the same `lab` share a cluster, which the first one provisions. */
export interface LabTask {
  lab: string;
}

/**
 * Returns true if a run can start now on the lab with this name. `running` has the lab name of each run that
 * is under way.
 */
export type HasCapacity = (lab: string, running: readonly string[]) => boolean;

export function atMost(jobs: number): HasCapacity {
  return (_lab, running) => running.length < jobs;
}

export interface Estimate {
  runSeconds: number;
  /** Counts only while the lab is not provisioned. */
  provisionSeconds: number;
}

export interface TimeLimit<Task> {
  seconds: number;
  estimateOf: (task: Task) => Estimate;
}

interface ScheduleState<Task> {
  /** Names of the labs that are already provisioned. */
  ready: ReadonlySet<string>;
  /** The lab of each run that is under way. */
  running: readonly string[];
  /** The time that is left; undefined if there is no limit. */
  left: TimeLimit<Task> | undefined;
}

type Step<Task> =
  | { kind: 'start'; task: Task }
  /** Skip the task, because not enough time is left. */
  | { kind: 'skip'; task: Task; why: string }
  /** Nothing can start until a running task ends, or nothing is left. */
  | { kind: 'wait' };

/**
 * Picks the first task that the host has capacity for, preferring tasks that need not wait for another run to
 * provision their lab. A task that would not finish in time is skipped; a shorter task may still fit.
 */
export function nextStep<Task extends LabTask>(
  pending: readonly Task[],
  { ready, running, left }: ScheduleState<Task>,
  fits: HasCapacity,
): Step<Task> {
  const hasRoom = ({ lab }: Task): boolean => fits(lab, running);
  const task =
    pending.find((each) => (ready.has(each.lab) || !running.includes(each.lab)) && hasRoom(each)) ??
    pending.find(hasRoom);
  if (task === undefined) return { kind: 'wait' };
  if (left === undefined) return { kind: 'start', task };
  const needed = secondsOf(left.estimateOf(task), ready.has(task.lab));
  if (needed <= left.seconds) return { kind: 'start', task };
  const why = `it takes about ${formatDuration(needed)}, more than the budget had left`;
  return { kind: 'skip', task, why };
}

export function secondsOf({ runSeconds, provisionSeconds }: Estimate, isProvisioned: boolean): number {
  return runSeconds + (isProvisioned ? 0 : provisionSeconds);
}
