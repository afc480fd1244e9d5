import type { TimelineEvent } from '../results/timeline.ts';
import type { Waits } from '../stack.ts';
import {
  hasFault,
  initialState,
  isResyncing,
  runningServers,
  type ClusterState,
} from '../results/state/cluster-state.ts';
import { nextState } from '../results/state/next-state.ts';
import { pause } from '../util/wait.ts';
import type { Journal } from './journal.ts';

/** The current state of the cluster during a run. Times are on the clock of the run. */
export interface ClusterWatch {
  readonly state: ClusterState;
  /** The time of the last state change, cluster activity, fault or operator command. */
  readonly changedMs: number;
  /** True if the stack declares its timers and every running server reports its events. Otherwise `state` may be wrong. */
  readonly isFullyObserved: boolean;
  /** A server that resets itself again and again, so that the cluster never comes to rest. */
  readonly looping: string | undefined;
  /** Returns how many times a server has booted in this run. */
  bootsOf(server: string): number;
  nowMs(): number;
  /** Returns when the preferred server may take the service back after a delay; -Infinity if there is no such delay. */
  failbackDueMs(): number;
  /**
   * Returns when the cluster will have come to rest if nothing more happens; Infinity if it is busy, or if that is not known.
   * @param repeatsSinceMs changes after this time are treated as repeats of earlier changes, and do not restart any timer
   */
  settlesAtMs(deadlineMs?: number, repeatsSinceMs?: number): number;
  /** Waits for the next event, but at most until `untilMs`. @throws InterruptedError */
  next(untilMs: number, signal: AbortSignal): Promise<void>;
}

/** Time for the cluster to report its reaction after a timer expires. */
const reactionMs = 10_000;
/** A server that resets itself this many times, without a fault or command in between, is in a reset loop. */
export const resetsInLoop = 3;

export function watchCluster(
  journal: Journal,
  servers: readonly string[],
  waits: Waits | undefined,
): ClusterWatch {
  let state = initialState(servers);
  const at = { changedMs: 0, startedMs: -Infinity, failedMs: -Infinity };
  const { server: preferred = '', nameInLog, afterReturnMs, afterBanMs = 0 } = waits?.failback ?? {};
  const ofPreferred = { rejoinedMs: -Infinity, banEndsMs: -Infinity };
  const waiting = new Set<AbortController>();
  const boots: string[] = [];
  let resets: string[] = [];
  const looping = (): string | undefined =>
    servers.find((server) => resets.filter((each) => each === server).length >= resetsInLoop);
  const applyEvent = (event: TimelineEvent): void => {
    const before = state;
    // These events arrive seconds late, possibly after the node was fenced, so replay all events in order of time.
    state =
      event.kind === 'node-lost' || event.kind === 'reset-itself'
        ? journal.events.sort((a, b) => a.atMs - b.atMs).reduce(nextState, initialState(servers))
        : nextState(state, event);
    const nowMs = journal.nowMs();
    if (state !== before || isActivity(event, servers)) at.changedMs = nowMs;
    const booted = runningServers(state).filter((name) => before.servers[name]?.power === 'booting');
    boots.push(...booted);
    if (['manager-started', 'fault-healed', 'order'].includes(event.kind) || booted.length > 0)
      at.startedMs = nowMs;
    if (event.kind === 'resource-failed' || event.kind === 'fence-failed') at.failedMs = nowMs;
    if (event.node === preferred && event.kind === 'became-backup') ofPreferred.rejoinedMs = nowMs;
    // Pacemaker repeats the message about a ban with each decision, also with the one that ends it.
    if (event.shows === 'barred' && event.server === nameInLog && nowMs > ofPreferred.banEndsMs + reactionMs)
      ofPreferred.banEndsMs = nowMs + afterBanMs;
    if (booted.includes(preferred)) ofPreferred.banEndsMs = -Infinity;
    if (event.kind === 'reset-itself') resets.push(event.subject ?? '');
    if (event.source === 'lab' && isActivity(event, servers)) resets = [];
    for (const waiter of waiting) waiter.abort();
  };
  journal.events.forEach(applyEvent);
  journal.listen(applyEvent);
  const isFullyObserved = (): boolean =>
    waits !== undefined &&
    Object.values(state.servers).some(({ replicas }) => Object.keys(replicas).length > 0) &&
    Object.values(state.servers).every(({ power, watched }) => power !== 'up' || watched);
  return {
    get state() {
      return state;
    },
    get changedMs() {
      return at.changedMs;
    },
    get isFullyObserved() {
      return isFullyObserved();
    },
    get looping() {
      return looping();
    },
    bootsOf: (server) => boots.filter((each) => each === server).length,
    nowMs: () => journal.nowMs(),
    failbackDueMs: () => {
      if (afterReturnMs !== undefined) return Math.max(at.startedMs, ofPreferred.rejoinedMs) + afterReturnMs;
      // While a fault lasts, the resource may fail again after each ban, so there is no last failback to wait for.
      return runningServers(state, hasFault).includes(preferred) ? -Infinity : ofPreferred.banEndsMs;
    },
    settlesAtMs: (deadlineMs = Infinity, repeatsSinceMs = Infinity) => {
      if (looping() !== undefined) return at.changedMs;
      const times = { ...at, changedMs: Math.min(at.changedMs, repeatsSinceMs) };
      return waits === undefined || !isFullyObserved() ? Infinity : restMsOf(state, times, waits, deadlineMs);
    },
    next: async (untilMs, signal) => {
      const waiter = new AbortController();
      waiting.add(waiter);
      try {
        await pause(Math.max(0, untilMs - journal.nowMs()), AbortSignal.any([signal, waiter.signal]));
      } catch (error) {
        if (signal.aborted) throw error;
      } finally {
        waiting.delete(waiter);
      }
    },
  };
}

/** Returns true for faults, operator commands (`order`) and cluster actions, but not for client retries or repeated warnings. */
function isActivity({ source, kind, node = '' }: TimelineEvent, servers: readonly string[]): boolean {
  if (source === 'lab') return kind === 'order' || kind.startsWith('fault-');
  return kind !== 'log' && servers.includes(node) && (source === 'cluster' || kind.startsWith('fence'));
}

/** Returns when the last of the cluster's timers expires, plus its reaction time. Retries due after the deadline are ignored. */
function restMsOf(
  { servers }: ClusterState,
  { changedMs, startedMs, failedMs }: Record<'changedMs' | 'startedMs' | 'failedMs', number>,
  waits: Waits,
  deadlineMs: number,
): number {
  const all = Object.values(servers);
  const up = all.filter(({ power }) => power === 'up');
  const isBusy =
    all.some(({ power, fencing }) => power === 'booting' || fencing === 'asked') ||
    up.some((server) => server.busy.length > 0 || isResyncing(server));
  if (isBusy) return Infinity;
  const retriesMs = [
    ...(all.some(({ failed }) => failed) ? waits.retryMs.resource : []),
    ...(all.some(({ fencing }) => fencing === 'failed') ? waits.retryMs.fencing : []),
  ];
  const timersMs = [
    changedMs + waits.quietMs,
    startedMs + waits.startMs,
    ...(up.some(hasFault) ? [changedMs + waits.faultyMs] : []),
    ...retriesMs.map((ms) => failedMs + ms).filter((ms) => ms < deadlineMs),
  ];
  return Math.max(...timersMs) + reactionMs;
}
