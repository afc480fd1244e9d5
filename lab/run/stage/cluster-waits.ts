import type { ClusterState } from '../../results/state/cluster-state.ts';
import { loopInWords } from '../../explain/loops/loops.ts';
import { NotRecoveredError, TimeoutError } from '../../util/errors.ts';
import { pause, waitFor, type PollResult } from '../../util/time/wait.ts';
import type { ClusterWatch } from '../observe/cluster-watch.ts';

/** The context that all waits of a run share. */
export interface WaitContext {
  watch: ClusterWatch;
  signal: AbortSignal;
  /** Prints a progress message during the wait. */
  showProgress: (text: string) => void;
  /**
   * Returns false if another step of the scenario is running in parallel, and so could still change the
   * cluster.
   */
  isOnlyRunningStep: () => boolean;
  /** The polling interval, used when the events alone do not show the cluster's state. */
  everyMs?: number;
}

export interface Awaited<T> {
  /** E.g. `only nfs02 to be active`. */
  what: string;
  timeoutMs: number;
  /** Polls the servers once for the awaited state. */
  poll: () => Promise<PollResult<T>>;
  /** Returns true if the events suggest that the awaited state is reached. */
  eventsSuggestDone: (state: ClusterState) => boolean;
  /** Returns the time at which another check is due, if any. */
  dueMs?: () => number | undefined;
}

/**
 * After this long without an event, the servers are polled once, in case the events have missed something.
 */
const lullMs = 5000;
/** The longest time between two checks. */
const maxPollIntervalMs = 30_000;

/**
 * Waits until the events show a state, and asks the servers to confirm it.
 * @throws NotRecoveredError if the cluster comes to rest in another state, or the time limit expires
 */
export async function waitForCluster<T>(
  { what, timeoutMs, poll, eventsSuggestDone, dueMs }: Awaited<T>,
  waiting: WaitContext,
): Promise<T> {
  const { watch, signal, showProgress, isOnlyRunningStep, everyMs = 1000 } = waiting;
  const beganMs = watch.nowMs();
  const deadlineMs = beganMs + timeoutMs;
  const settlesAtMs = (): number => {
    const mayGiveUp = dueMs?.() === undefined || watch.loop?.interruptsService === true;
    return isOnlyRunningStep() && mayGiveUp ? watch.settlesAtMs(deadlineMs) : Infinity;
  };
  let polledMs = 0;
  let stateAtLastPoll = watch.state;
  let shown = '';
  const untilNextPoll = async (found: string): Promise<void> => {
    if (polledMs >= settlesAtMs()) throw abandonedWaitError(what, found, watch);
    if (found !== shown && dueMs?.() === undefined && watch.nowMs() - beganMs >= lullMs)
      showProgress(`waiting for ${what}; now: ${(shown = found)}`);
    const answeredMs = watch.nowMs();
    while (watch.isFullyObserved) {
      const isNew = watch.state !== stateAtLastPoll;
      if (isNew && eventsSuggestDone(watch.state)) return;
      // If the servers contradict the events, they are polled again at growing intervals.
      const againMs = eventsSuggestDone(watch.state)
        ? answeredMs + Math.max(everyMs, answeredMs - watch.changedMs)
        : Infinity;
      const quietMs = Math.max(beganMs, watch.changedMs) + lullMs;
      const lullEndsMs = polledMs < quietMs ? quietMs : Infinity;
      const nextMs = Math.min(
        deadlineMs,
        settlesAtMs(),
        againMs,
        lullEndsMs,
        answeredMs + maxPollIntervalMs,
        dueMs?.() ?? Infinity,
      );
      if (watch.nowMs() >= nextMs) return;
      await watch.next(nextMs, signal);
    }
    await pause(Math.max(0, Math.min(everyMs, deadlineMs - watch.nowMs())), signal);
  };
  const pollOnce = (): Promise<PollResult<T>> => {
    [polledMs, stateAtLastPoll] = [watch.nowMs(), watch.state];
    return poll();
  };
  return await timeoutAsNotRecovered(waitFor(what, pollOnce, { timeoutMs, signal, between: untilNextPoll }));
}

/**
 * Returns the error for a wait that is abandoned because the cluster has stopped changing, or repeats itself.
 */
export function abandonedWaitError(
  what: string,
  found: string,
  watch: ClusterWatch,
  ErrorClass = NotRecoveredError,
): NotRecoveredError {
  const seconds = Math.round((watch.nowMs() - watch.changedMs) / 1000);
  const { loop } = watch;
  const why = loop === undefined ? `the cluster has done nothing for ${seconds} s` : loopInWords(loop);
  return new ErrorClass(`stopped waiting for ${what}, because ${why}; last seen: ${found}`);
}

/** Turns a timeout into an error that blames the cluster instead of the test setup. */
export async function timeoutAsNotRecovered<T>(wait: Promise<T>, ErrorClass = NotRecoveredError): Promise<T> {
  try {
    return await wait;
  } catch (error) {
    throw error instanceof TimeoutError ? new ErrorClass(error.message) : error;
  }
}
