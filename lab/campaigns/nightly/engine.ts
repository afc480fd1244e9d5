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

/** The progress of a night. The functions below change it. */
interface NightState {
  night: Night;
  readonly pending: Task[];
  readonly running: Map<Task, Promise<Ended>>;
  readonly skipped: { task: Task; why: string }[];
  /** Labs that need no provisioning. */
  readonly ready: Set<string>;
  /** Labs on which a run has just ended. Each is stopped unless another run uses it. */
  readonly idle: Set<string>;
  readonly elapsedSeconds: () => number;
  /** The first error that ends the whole night. */
  failure?: { error: unknown };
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
  const state = initialState(initialNight, work);
  const stop = new AbortController();
  await work.save(state.night);
  try {
    await runTasks(state, work, AbortSignal.any([signal, stop.signal]));
  } catch (error) {
    state.failure ??= { error };
    stop.abort(new InterruptedError());
    await Promise.allSettled(state.running.values());
  } finally {
    for (const lab of new Set([...state.idle, ...labsOf(state.running.keys())])) await work.stopLab(lab);
  }
  if (state.failure === undefined && !signal.aborted) return await finishNight(state, work);

  await saveInterruptedNight(state, work);
  throw signal.aborted ? new InterruptedError() : state.failure?.error;
}

function initialState(night: Night, { tasks, nowMs = () => performance.now() }: NightWork): NightState {
  const startedMs = nowMs();
  return {
    night: { ...night, endedAt: null, leftOut: [] },
    pending: tasks.filter((task) => needsAttempt(night, task)),
    running: new Map(),
    skipped: [],
    ready: readyLabs(tasks),
    idle: new Set(),
    elapsedSeconds: () => (nowMs() - startedMs) / 1000,
  };
}

/** Starts tasks and records their results, until no task is left or the night has to stop. */
async function runTasks(state: NightState, work: NightWork, signal: AbortSignal): Promise<void> {
  for (;;) {
    // After a failure, the runs that are under way still finish, and their results are saved.
    const isStopping = signal.aborted || state.failure !== undefined;
    const starting = isStopping ? [] : takeStartableTasks(state, work);
    work.watch?.pending?.([...state.pending, ...starting]);
    await stopUnusedLabs(state, work, starting);
    for (const task of starting) begin(state, work, task, signal);
    state.idle.clear();
    if (state.running.size > 0) {
      await recordEnd(state, work, await Promise.race(state.running.values()));
      continue;
    }
    const confirming = isStopping ? [] : await confirmingTasks(state, work);
    if (confirming.length === 0) return;
    state.pending.push(...confirming);
  }
}

/** Returns the tasks that can start now, and removes them from `pending`. */
function takeStartableTasks(state: NightState, work: NightWork): Task[] {
  const { pending, ready } = state;
  const starting: Task[] = [];
  for (;;) {
    const usedSeconds = state.elapsedSeconds();
    const leftSeconds = work.budgetSeconds === undefined ? undefined : work.budgetSeconds - usedSeconds;
    const running = labsOf([...state.running.keys(), ...starting]);
    const step = nextStep(pending, { ready, running, leftSeconds }, work.fits);
    if (step.kind === 'wait') return starting;
    if (step.kind === 'skip') skip(state, work, step.task, step.why);
    else {
      pending.splice(pending.indexOf(step.task), 1);
      starting.push(step.task);
    }
  }
}

function skip({ pending, skipped }: NightState, { watch }: NightWork, task: Task, why: string): void {
  pending.splice(pending.indexOf(task), 1);
  skipped.push({ task, why });
  watch?.leftOut?.(task, why);
}

async function stopUnusedLabs(
  { idle, running }: NightState,
  work: NightWork,
  starting: readonly Task[],
): Promise<void> {
  const used = labsOf([...running.keys(), ...starting]);
  const unused = [...idle].filter((lab) => !used.includes(lab));
  for (const lab of unused) {
    idle.delete(lab);
    await work.stopLab(lab);
  }
}

function begin(state: NightState, work: NightWork, task: Task, signal: AbortSignal): void {
  const attempt = nextAttempt(state.night, task.cell.key, task.repeat) ?? maxAttempts;
  work.watch?.begun?.(task, attempt);
  const ended = work.runOne(task, attempt, signal).then(
    (result) => ({ task, attempt, result }),
    (error: unknown) => ({ task, attempt, error }),
  );
  state.running.set(task, ended);
}

async function recordEnd(
  state: NightState,
  work: NightWork,
  { task, attempt, result, error }: Ended,
): Promise<void> {
  state.running.delete(task);
  state.idle.add(task.lab);
  if (result === undefined) {
    state.failure ??= { error };
    state.pending.unshift(task);
    return;
  }
  state.night = withAttempt(state.night, task, attempt, result);
  if (result.hostClass !== null) state.ready.add(task.lab);
  if (needsAttempt(state.night, task)) state.pending.unshift(task);
  else if (result.isLabBroken) {
    const why = `its cluster did not start: ${result.why ?? 'unknown reason'}`;
    for (const each of state.pending.filter(({ lab }) => lab === task.lab)) skip(state, work, each, why);
  }
  await work.save(state.night);
  work.watch?.ended?.(task, attempt, result);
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
async function saveInterruptedNight({ night, skipped, pending }: NightState, work: NightWork): Promise<void> {
  const notRun = pending.map((task) => ({ task, why: 'the night was interrupted' }));
  const leftOut = countSkipped([...skipped.filter(isPlanned), ...notRun]);
  await work.save({ ...night, leftOut }).catch(() => undefined);
}

function needsAttempt(night: Night, { cell, repeat }: Task): boolean {
  return nextAttempt(night, cell.key, repeat) !== null;
}

function labsOf(tasks: Iterable<Task>): string[] {
  return [...tasks].map(({ lab }) => lab);
}
