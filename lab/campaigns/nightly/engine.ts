import { InterruptedError } from '../../util/errors.ts';
import type { Attempt, Night } from '../../results/nights/night.ts';
import type { Verdict } from '../../results/record.ts';
import type { Task } from './order.ts';
import { maxAttempts, nextAttempt } from './outcome.ts';
import type { HasCapacity } from '../scheduler/next-step.ts';
import { openScheduler, type Scheduler } from '../scheduler/scheduler.ts';
import { countSkipped, limitOf, readyLabs } from './schedule.ts';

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

/** The progress of a night. The functions below change it. */
interface NightState {
  night: Night;
  readonly scheduler: Scheduler<Task, AttemptResult>;
  readonly skipped: { task: Task; why: string }[];
  /** Tasks whose attempt ended with an error instead of a result. */
  readonly unfinished: Task[];
  /** Interrupts the runs that are under way. */
  readonly stop: AbortController;
  /** The last call of `save`. Runs may end at the same time, but they are saved one after the other. */
  saving: Promise<void>;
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
  const state = initialState(initialNight, work, signal);
  await work.save(state.night);
  try {
    let tasks = work.tasks.filter((task) => needsAttempt(state.night, task));
    do {
      for (const task of tasks) void state.scheduler.add(task);
      await state.scheduler.untilDone();
      signal.throwIfAborted();
      tasks = await confirmingTasks(state, work);
    } while (tasks.length > 0);
    signal.throwIfAborted();
  } catch (error) {
    await saveInterruptedNight(state, work);
    throw signal.aborted ? new InterruptedError() : error;
  }
  return await finishNight(state, work);
}

function initialState(night: Night, work: NightWork, signal: AbortSignal): NightState {
  const stop = new AbortController();
  const runSignal = AbortSignal.any([signal, stop.signal]);
  const state: NightState = {
    night: { ...night, endedAt: null, leftOut: [] },
    scheduler: openScheduler({
      run: (task: Task) => runAttempt(state, work, task, runSignal),
      fits: work.fits,
      ready: readyLabs(work.tasks),
      cameUp: ({ hostClass }) => hostClass !== null,
      limit: limitOf(work.budgetSeconds),
      stopLab: (lab) => work.stopLab(lab),
      onSkipped: (task, why) => {
        state.skipped.push({ task, why });
        work.watch?.leftOut?.(task, why);
      },
      onWaiting: (tasks) => work.watch?.pending?.(tasks),
      nowMs: work.nowMs,
      signal,
    }),
    skipped: [],
    unfinished: [],
    stop,
    saving: Promise.resolve(),
  };
  return state;
}

async function runAttempt(
  state: NightState,
  work: NightWork,
  task: Task,
  signal: AbortSignal,
): Promise<AttemptResult> {
  const attempt = nextAttempt(state.night, task.cell.key, task.repeat) ?? maxAttempts;
  work.watch?.begun?.(task, attempt);
  const result = await work.runOne(task, attempt, signal).catch((error: unknown) => {
    state.unfinished.unshift(task);
    throw error;
  });
  state.night = withAttempt(state.night, task, attempt, result);
  const isRepeated = needsAttempt(state.night, task);
  if (result.isLabBroken && !isRepeated) {
    const why = `its cluster did not start: ${result.why ?? 'unknown reason'}`;
    state.scheduler.skip(({ lab }) => lab === task.lab, why);
  }
  await saveProgress(state, work);
  work.watch?.ended?.(task, attempt, result);
  if (isRepeated) void state.scheduler.add(task, { isUrgent: true });
  return result;
}

/** If the night cannot be saved, the other runs are interrupted, because their results would be lost too. */
async function saveProgress(state: NightState, work: NightWork): Promise<void> {
  const { night } = state;
  state.saving = state.saving.then(() => work.save(night));
  try {
    await state.saving;
  } catch (error) {
    state.stop.abort(new InterruptedError());
    throw error;
  }
}

function withAttempt(
  night: Night,
  { cell, repeat }: Task,
  attempt: number,
  { run, outcome, hostClass }: AttemptResult,
): Night {
  return {
    ...night,
    hostClass: hostClass ?? night.hostClass,
    attempts: [...night.attempts, { cell: cell.key, repeat, attempt, run, outcome }],
  };
}

/** Returns the extra runs that are still needed to judge the night. */
async function confirmingTasks({ night, skipped }: NightState, work: NightWork): Promise<Task[]> {
  const isSkipped = ({ cell, repeat }: Task): boolean =>
    skipped.some(({ task }) => task.cell.key === cell.key && task.repeat === repeat);
  const wanted = (await work.confirm?.(night)) ?? [];
  return wanted.filter((task) => needsAttempt(night, task) && !isSkipped(task));
}

async function finishNight({ night, skipped }: NightState, work: NightWork): Promise<Night> {
  const leftOut = countSkipped(skipped.filter(isPlanned));
  const finished = { ...night, endedAt: new Date().toISOString(), leftOut };
  await work.save(finished);
  return finished;
}

/** Ignores an error while saving, so that it does not hide the reason why the night ended. */
async function saveInterruptedNight(state: NightState, work: NightWork): Promise<void> {
  const { night, skipped, unfinished, scheduler } = state;
  const notRun = [...unfinished, ...scheduler.waiting()].map((task) => ({
    task,
    why: 'the night was interrupted',
  }));
  const leftOut = countSkipped([...skipped.filter(isPlanned), ...notRun]);
  await work.save({ ...night, leftOut }).catch(() => undefined);
}

function needsAttempt(night: Night, { cell, repeat }: Task): boolean {
  return nextAttempt(night, cell.key, repeat) !== null;
}
