import { InterruptedError } from '../../util/errors.ts';
import type { Attempt, Night } from '../../results/nights/night.ts';
import type { Verdict } from '../../results/record.ts';
import type { Task } from './order.ts';
import { maxAttempts, nextAttempt } from './outcome.ts';
import { nextStep, readyLabs, countSkipped, type HasCapacity } from './schedule.ts';

/** The result of an attempt whose record is on disk. */
export interface AttemptResult {
  run: string;
  outcome: Attempt['outcome'];
  verdict: Verdict;
  stallSeconds: number | null;
  /** The kind of host that the run was made on; null if no machine ever ran. */
  hostClass: string | null;
  /** True if the lab did not start, for a reason that would also stop its other runs. */
  isLabBroken: boolean;
  /** The reason for a verdict other than pass, in one line. */
  why: string | null;
}

export interface NightWork {
  /** All tasks of the night, in order. Those that are already measured are skipped. */
  tasks: readonly Task[];
  /**
   * Runs an attempt. Throws only for errors that end the whole night, e.g. an interruption or a full disk.
   */
  runOne(task: Task, attempt: number, signal: AbortSignal): Promise<AttemptResult>;
  /**
   * Returns additional runs that are needed to judge the night. Called each time all tasks are done, until it
   * returns an empty list.
   */
  confirm?(night: Night): Promise<readonly Task[]>;
  stopLab(lab: string): Promise<void>;
  save(night: Night): Promise<void>;
  fits: HasCapacity;
  budgetSeconds?: number | undefined;
  watch?: NightListener;
  /** Reads a monotonic clock. */
  nowMs?: () => number;
}

export interface NightListener {
  begun?(task: Task, attempt: number): void;
  ended?(task: Task, attempt: number, result: AttemptResult): void;
  leftOut?(task: Task, why: string): void;
  /** Receives the tasks that have not started yet. */
  pending?(tasks: readonly Task[]): void;
}

/**
 * False for an extra run that was added to confirm a suspected regression. A night is complete even without
 * such runs.
 */
function isPlanned({ task: { cell, repeat } }: { task: Task }): boolean {
  return repeat <= cell.repeats;
}

interface Ended {
  task: Task;
  attempt: number;
  result?: AttemptResult;
  error?: unknown;
}

/**
 * Runs a night, or the rest of one. The night is saved after each attempt, so that it can be resumed at any
 * point. After an infrastructure failure, a run is repeated once. If a lab fails to start twice, its other
 * tasks are skipped. Idle labs are stopped before new runs start, because idle clusters would take CPU time
 * from the measurement.
 * @throws InterruptedError when the signal fires, after all faults are healed and the labs are stopped; the
 *   night can be resumed
 */
export async function runNight(initialNight: Night, work: NightWork, signal: AbortSignal): Promise<Night> {
  const { nowMs = () => performance.now(), watch = {} } = work;
  const startedMs = nowMs();
  let night: Night = { ...initialNight, endedAt: null, leftOut: [] };
  const needsAttempt = ({ cell, repeat }: Task): boolean => nextAttempt(night, cell.key, repeat) !== null;
  const pending = work.tasks.filter(needsAttempt);
  const skipped: { task: Task; why: string }[] = [];
  const ready = readyLabs(work.tasks);
  const running = new Map<Task, Promise<Ended>>();
  const labsOf = (tasks: Iterable<Task>): string[] => [...tasks].map(({ lab }) => lab);
  /** Labs on which a run has just ended. Each is stopped unless another run uses it. */
  const idle = new Set<string>();
  const stop = new AbortController();
  const combinedSignal = AbortSignal.any([signal, stop.signal]);
  let failure: { error: unknown } | undefined;

  const skip = (task: Task, why: string): void => {
    pending.splice(pending.indexOf(task), 1);
    skipped.push({ task, why });
    watch.leftOut?.(task, why);
  };
  const isSkipped = ({ cell, repeat }: Task): boolean =>
    skipped.some(({ task }) => task.cell.key === cell.key && task.repeat === repeat);
  /** Returns the tasks that can start now, and removes them from `pending`. */
  const takeStartableTasks = (): Task[] => {
    const starting: Task[] = [];
    for (;;) {
      const usedSeconds = (nowMs() - startedMs) / 1000;
      const leftSeconds = work.budgetSeconds === undefined ? undefined : work.budgetSeconds - usedSeconds;
      const labs = labsOf([...running.keys(), ...starting]);
      const step = nextStep(pending, { ready, running: labs, leftSeconds }, work.fits);
      if (step.kind === 'wait') return starting;
      if (step.kind === 'skip') skip(step.task, step.why);
      else {
        pending.splice(pending.indexOf(step.task), 1);
        starting.push(step.task);
      }
    }
  };
  const begin = (task: Task): void => {
    const attempt = nextAttempt(night, task.cell.key, task.repeat) ?? maxAttempts;
    watch.begun?.(task, attempt);
    const ended = work.runOne(task, attempt, combinedSignal).then(
      (result) => ({ task, attempt, result }),
      (error: unknown) => ({ task, attempt, error }),
    );
    running.set(task, ended);
  };
  const recordEnd = async ({ task, attempt, result, error }: Ended): Promise<void> => {
    running.delete(task);
    idle.add(task.lab);
    if (result === undefined) {
      failure ??= { error };
      pending.unshift(task);
      return;
    }
    const { run, outcome } = result;
    night = {
      ...night,
      hostClass: result.hostClass ?? night.hostClass,
      attempts: [...night.attempts, { cell: task.cell.key, repeat: task.repeat, attempt, run, outcome }],
    };
    if (result.hostClass !== null) ready.add(task.lab);
    if (needsAttempt(task)) pending.unshift(task);
    else if (result.isLabBroken)
      for (const each of pending.filter(({ lab }) => lab === task.lab))
        skip(each, `its cluster did not start: ${result.why ?? 'unknown reason'}`);
    await work.save(night);
    watch.ended?.(task, attempt, result);
  };
  const stopLab = async (lab: string): Promise<void> => {
    idle.delete(lab);
    await work.stopLab(lab);
  };

  await work.save(night);
  try {
    for (;;) {
      // After a failure, the runs that are under way still finish, and their results are saved.
      const isStopping = combinedSignal.aborted || failure !== undefined;
      const starting = isStopping ? [] : takeStartableTasks();
      watch.pending?.([...pending, ...starting]);
      const used = labsOf([...running.keys(), ...starting]);
      for (const lab of [...idle]) if (!used.includes(lab)) await stopLab(lab);
      for (const task of starting) begin(task);
      idle.clear();
      if (running.size === 0) {
        if (isStopping) break;
        const wanted = (await work.confirm?.(night)) ?? [];
        const confirmingTasks = wanted.filter((task) => needsAttempt(task) && !isSkipped(task));
        if (confirmingTasks.length === 0) break;
        pending.push(...confirmingTasks);
        continue;
      }
      await recordEnd(await Promise.race(running.values()));
    }
  } catch (error) {
    failure ??= { error };
    stop.abort(new InterruptedError());
    await Promise.allSettled(running.values());
  } finally {
    for (const lab of new Set([...idle, ...labsOf(running.keys())])) await stopLab(lab);
  }
  if (failure !== undefined || signal.aborted) {
    const leftOut = countSkipped([
      ...skipped.filter(isPlanned),
      ...pending.map((task) => ({ task, why: 'the night was interrupted' })),
    ]);
    await work.save({ ...night, leftOut }).catch((error: unknown) => {
      failure ??= { error };
    });
    if (signal.aborted) throw new InterruptedError();
    throw failure?.error;
  }
  night = { ...night, endedAt: new Date().toISOString(), leftOut: countSkipped(skipped.filter(isPlanned)) };
  await work.save(night);
  return night;
}
