import { InterruptedError, TimeoutError, UsageError, messageOf } from '../errors.ts';
import { hostClock, hostWork, labClock, type LabClock } from './lab-clock.ts';

/** The result of one check: done, or the current state. */
export type PollResult<T> = { done: true; value: T } | { done: false; state: string };
type Poll<T> = () => PollResult<T> | Promise<PollResult<T>>;

export interface WaitOptions {
  timeoutMs: number;
  /** Shortest pause between two checks. */
  everyMs?: number;
  /**
   * Replaces the pause between checks. Resolves when the next check should run, or throws to end the wait.
   */
  between?: (state: string) => Promise<void>;
  signal?: AbortSignal | undefined;
  /** Defaults to `labClock`. Pass `hostClock` to wait for something on this host. */
  clock?: LabClock;
}

/**
 * Repeats a check until it is done, and returns its value. An error counts as "not done yet", so that a
 * rebooting node does not end the wait; only a UsageError is thrown at once, because waiting cannot fix it. A
 * check that hangs does not extend the timeout.
 * @param awaited what to wait for, for the error message
 * @throws TimeoutError with the last state; InterruptedError when the signal fires
 */
export async function waitFor<T>(awaited: string, check: Poll<T>, options: WaitOptions): Promise<T> {
  const waiting = pollUntilDone(awaited, check, options);
  return await (options.clock === hostClock ? hostWork(waiting) : waiting);
}

async function pollUntilDone<T>(
  awaited: string,
  check: Poll<T>,
  { timeoutMs, everyMs = 250, between, signal, clock = labClock }: WaitOptions,
): Promise<T> {
  const deadline = clock.nowMs() + timeoutMs;
  let state = '';
  for (;;) {
    if (signal?.aborted === true) throw new InterruptedError();
    const beganMs = clock.nowMs();
    const remainingMs = deadline - beganMs;
    const seen = await checkOnce(check, Math.max(remainingMs, lastCheckMs), signal, clock);
    if (seen === 'no answer') {
      const before = state === '' ? '' : `; before that: ${state}`;
      throw new TimeoutError(awaited, timeoutMs, `no response to the last check${before}`);
    }
    if (seen.done) return seen.value;
    state = seen.state;
    const leftMs = deadline - clock.nowMs();
    if (leftMs <= 0) throw new TimeoutError(awaited, timeoutMs, state);
    const backoffMs = Math.min(backoffFactor * (clock.nowMs() - beganMs), maxBackoffMs);
    await (between?.(state) ?? pause(Math.min(Math.max(everyMs, backoffMs), leftMs), signal, clock));
  }
}

/**
 * Checks use the guest's CPU, so after each check, pause for this multiple of its duration (at most
 * `maxBackoffMs`).
 */
const backoffFactor = 20;
const maxBackoffMs = 2000;

/** The last check may take this long, even after the timeout. */
const lastCheckMs = 100;

async function checkOnce<T>(
  check: Poll<T>,
  timeoutMs: number,
  signal: AbortSignal | undefined,
  clock: LabClock,
): Promise<PollResult<T> | 'no answer'> {
  const controller = new AbortController();
  const combinedSignal =
    signal === undefined ? controller.signal : AbortSignal.any([controller.signal, signal]);
  const timeout = pause(timeoutMs, combinedSignal, clock).then(() => 'no answer' as const);
  try {
    return await Promise.race([check(), timeout]);
  } catch (error) {
    if (error instanceof InterruptedError || error instanceof UsageError) throw error;
    return { done: false, state: messageOf(error) };
  } finally {
    timeout.catch(() => undefined);
    controller.abort();
  }
}

/** Sleeps. @throws InterruptedError when the signal fires */
export async function pause(ms: number, signal?: AbortSignal, clock: LabClock = labClock): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    const interrupt = (): void => {
      cancel();
      reject(new InterruptedError());
    };
    const cancel = clock.after(ms, () => {
      signal?.removeEventListener('abort', interrupt);
      resolve();
    });
    if (signal?.aborted === true) interrupt();
    else signal?.addEventListener('abort', interrupt, { once: true });
  });
}

/** Waits for the work, but at most timeoutMs. The work itself is not stopped. @throws TimeoutError */
export async function within<T>(
  awaited: string,
  timeoutMs: number,
  work: Promise<T>,
  clock: LabClock = labClock,
  lastState = 'no answer',
): Promise<T> {
  let cancel = (): void => undefined;
  const expiry = new Promise<never>((_, reject) => {
    cancel = clock.after(timeoutMs, () => {
      reject(new TimeoutError(awaited, timeoutMs, lastState));
    });
  });
  try {
    return await Promise.race([work, expiry]);
  } finally {
    cancel();
  }
}
