import type { ClusterState } from '../results/state/cluster-state.ts';
import { NotRecoveredError } from '../util/errors.ts';
import { pause, waitFor, type Seen } from '../util/wait.ts';
import { resetsInLoop, type ClusterWatch } from './cluster-watch.ts';

export interface Waiting {
  watch: ClusterWatch;
  signal: AbortSignal;
  /** Shows what the wait sees meanwhile. */
  tell: (text: string) => void;
  /** No other step of the scenario is under way, which could still change something. */
  isAlone: () => boolean;
  /** Pause between two looks if events are missing. */
  everyMs?: number;
}

export interface Awaited<T> {
  /** E.g. `only nfs02 to be active`. */
  what: string;
  timeoutMs: number;
  /** Asks the servers. */
  look: () => Promise<Seen<T>>;
  /** The events say that a look is worth it. */
  isLikely: (state: ClusterState) => boolean;
  /** Returns a time at which another look is due, if there is one. */
  dueMs?: () => number | undefined;
}

/** After so long without an event, one look makes sure that the events have missed nothing. */
const lullMs = 5000;
/** The longest time between two looks. */
const longestMs = 30_000;

/**
 * Waits for the events to show a state, and has the servers confirm it.
 * @throws NotRecoveredError if the cluster comes to rest in another state; TimeoutError
 */
export async function waitForCluster<T>(
  { what, timeoutMs, look, isLikely, dueMs }: Awaited<T>,
  waiting: Waiting,
): Promise<T> {
  const { watch, signal, tell, isAlone, everyMs = 1000 } = waiting;
  const beganMs = watch.nowMs();
  const deadlineMs = beganMs + timeoutMs;
  const restMs = (): number => (isAlone() && dueMs?.() === undefined ? watch.restMs(deadlineMs) : Infinity);
  let [askedMs, askedAbout, told] = [0, watch.state, ''];
  const between = async (found: string): Promise<void> => {
    if (askedMs >= restMs()) throw atRest(what, found, watch);
    if (found !== told && dueMs?.() === undefined && watch.nowMs() - beganMs >= lullMs)
      tell(`waiting for ${what}; now: ${(told = found)}`);
    const answeredMs = watch.nowMs();
    while (watch.isComplete) {
      const isNew = watch.state !== askedAbout;
      if (isNew && isLikely(watch.state)) return;
      // If the servers contradict the events, they are asked again, less and less often.
      const againMs = isLikely(watch.state)
        ? answeredMs + Math.max(everyMs, answeredMs - watch.changedMs)
        : Infinity;
      const quietMs = Math.max(beganMs, watch.changedMs) + lullMs;
      const lullEndsMs = askedMs < quietMs ? quietMs : Infinity;
      const nextMs = Math.min(
        deadlineMs,
        restMs(),
        againMs,
        lullEndsMs,
        answeredMs + longestMs,
        dueMs?.() ?? Infinity,
      );
      if (watch.nowMs() >= nextMs) return;
      await watch.next(nextMs, signal);
    }
    await pause(Math.max(0, Math.min(everyMs, deadlineMs - watch.nowMs())), signal);
  };
  const ask = (): Promise<Seen<T>> => {
    [askedMs, askedAbout] = [watch.nowMs(), watch.state];
    return look();
  };
  return await waitFor(what, ask, { timeoutMs, signal, between });
}

export function atRest(
  what: string,
  found: string,
  watch: ClusterWatch,
  Finding = NotRecoveredError,
): NotRecoveredError {
  const seconds = Math.round((watch.nowMs() - watch.changedMs) / 1000);
  const why =
    watch.looping === undefined
      ? `the cluster has done nothing for ${seconds} s`
      : `${watch.looping} has reset itself ${resetsInLoop} times`;
  return new Finding(`stopped waiting for ${what}, because ${why}; last seen: ${found}`);
}
