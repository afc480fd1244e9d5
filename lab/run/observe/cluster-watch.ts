import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Waits } from '../../stack.ts';
import {
  hasAddress,
  hasFault,
  hasPrimary,
  initialState,
  isResyncing,
  runningServers,
  type ClusterState,
  type ServerState,
} from '../../results/state/cluster-state.ts';
import { isLabAction, loopInWords, rebootsServer, type Loop } from '../../explain/loops/loops.ts';
import { nextState } from '../../explain/history/next-state.ts';
import { templateOf } from '../../software/log-lines.ts';
import { reportsTrouble } from '../../software/trouble.ts';
import { pause } from '../../util/time/wait.ts';
import type { Journal } from './journal.ts';
import { watchForLoops } from './loop-watch.ts';
import { hitsFencing } from '../../results/events/fault-effects.ts';

/** The current state of the cluster during a run. Times are on the clock of the run. */
export interface ClusterWatch {
  readonly state: ClusterState;
  /** The time of the last state change, cluster activity, fault or operator command. */
  readonly changedMs: number;
  /**
   * True if the stack declares its timers and every running server reports its events. Otherwise `state` may
   * be wrong.
   */
  readonly isFullyObserved: boolean;
  /** What the cluster does again and again, so that it never comes to rest. */
  readonly loop: Loop | undefined;
  /** True if an action is under way, and a server has logged the same problem again and again since. */
  readonly isStuck: boolean;
  /** False if a client cannot reach the service, however often it retries. */
  readonly mayBeServing: boolean;
  /** Returns how many times a server has booted in this run. */
  bootsOf(server: string): number;
  nowMs(): number;
  /**
   * Returns when the preferred server may take the service back after a delay; -Infinity if there is no such
   * delay.
   */
  failbackDueMs(): number;
  /**
   * Returns when the cluster will have come to rest if nothing more happens, or when nothing can end its loop
   * any more. Infinity if it is busy, or if that is not known.
   * @param repeatsSinceMs changes after this time are treated as repeats of earlier changes, and do not
   *   restart any timer
   */
  settlesAtMs(deadlineMs?: number, repeatsSinceMs?: number): number;
  /** Waits for the next event, but at most until `untilMs`. @throws InterruptedError */
  next(untilMs: number, signal: AbortSignal): Promise<void>;
}

/** An action counts as stuck once a problem has been logged this often. */
const stuckRepeats = 4;

/** Time for the cluster to report its reaction after a timer expires. */
const reactionMs = 10_000;

export function watchCluster(
  journal: Journal,
  servers: readonly string[],
  waits: Waits | undefined,
  failsBack = true,
): ClusterWatch {
  let state = initialState(servers);
  const at = { changedMs: 0, startedMs: -Infinity, failedMs: -Infinity };
  const { server: preferred = '', nameInLog, afterReturnMs, afterBanMs = 0 } = waits?.failback ?? {};
  const ofPreferred = { rejoinedMs: -Infinity, banEndsMs: -Infinity };
  const waiting = new Set<AbortController>();
  const boots: string[] = [];
  let isAddressWatched = false;
  const repeats = new Map<string, number>();
  const loops = watchForLoops(waits?.retryLimits, (loop) => {
    journal.note({ source: 'lab', kind: 'repeats', text: loopInWords(loop) });
  });
  const applyEvent = (event: TimelineEvent): void => {
    const before = state;
    // These events arrive seconds late, possibly after the node was fenced, so replay all events in order of
    // time.
    state =
      event.kind === 'node-lost' || event.kind === 'reset-itself'
        ? journal.events.sort((a, b) => a.atMs - b.atMs).reduce(nextState, initialState(servers))
        : nextState(state, event);
    const nowMs = journal.nowMs();
    if (state !== before || isActivity(event, servers)) {
      at.changedMs = nowMs;
      repeats.clear();
    } else if (event.kind === 'log' && isActing(state.servers[event.node ?? '']) && reportsTrouble(event)) {
      const template = templateOf(event.text);
      repeats.set(template, (repeats.get(template) ?? 0) + 1);
    }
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
    if (event.kind === 'address-added') isAddressWatched = true;
    if (isLabAction(event)) loops.forget();
    else loops.see(event);
    for (const waiter of waiting) waiter.abort();
  };
  journal.events.forEach(applyEvent);
  journal.listen(applyEvent);
  const isFullyObserved = (): boolean =>
    waits !== undefined &&
    Object.values(state.servers).some(({ replicas }) => Object.keys(replicas).length > 0) &&
    Object.values(state.servers).every(({ power, watched }) => power !== 'up' || watched);
  const failbackDueMs = (): number => {
    if (afterReturnMs !== undefined) return Math.max(at.startedMs, ofPreferred.rejoinedMs) + afterReturnMs;
    // While a fault lasts, the resource may fail again after each ban, so there is no last failback to wait
    // for.
    return runningServers(state, hasFault).includes(preferred) ? -Infinity : ofPreferred.banEndsMs;
  };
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
    get loop() {
      return loops.loopAt(journal.nowMs());
    },
    get isStuck() {
      return [...repeats.values()].some((times) => times >= stuckRepeats);
    },
    get mayBeServing() {
      // The address of a virtual machine that the cluster moves is never seen on a server.
      const isAddressUp = !isAddressWatched || runningServers(state, hasAddress).length > 0;
      return isAddressUp && hasPrimary(state);
    },
    bootsOf: (server) => boots.filter((each) => each === server).length,
    nowMs: () => journal.nowMs(),
    failbackDueMs,
    settlesAtMs: (deadlineMs = Infinity, repeatsSinceMs = Infinity) => {
      const loop = loops.loopAt(journal.nowMs());
      if (loop !== undefined && rebootsServer(loop)) return at.changedMs;
      if (waits === undefined || !isFullyObserved()) return Infinity;
      if (loop !== undefined)
        return Math.max(
          loopIsFinalMs(state, loop, { startedMs: at.startedMs, failsBack }, waits),
          failbackDueMs(),
        );
      const times = { ...at, changedMs: Math.min(at.changedMs, repeatsSinceMs) };
      return restMsOf(state, times, waits, deadlineMs);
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

/** heartbeat does not log the end of its last script, so a server that serves does not count. */
function isActing(server: ServerState | undefined): boolean {
  return server !== undefined && server.busy.length > 0 && !server.serves;
}

/**
 * Returns true for faults, operator commands (`order`) and cluster actions, but not for client retries or
 * repeated warnings.
 */
function isActivity(event: TimelineEvent, servers: readonly string[]): boolean {
  const { source, kind, node = '' } = event;
  if (source === 'lab') return isLabAction(event);
  return kind !== 'log' && servers.includes(node) && (source === 'cluster' || kind.startsWith('fence'));
}

/**
 * Returns when the last of the cluster's timers expires, plus its reaction time. Retries due after the
 * deadline are ignored.
 */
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
    ...(up.some(mayHaveHangingOperation) ? [changedMs + waits.faultyMs] : []),
    ...retriesMs.map((ms) => failedMs + ms).filter((ms) => ms < deadlineMs),
  ];
  return Math.max(...timersMs) + reactionMs;
}

/** A broken fence device can only hold up fencing, and the server's state shows that. */
function mayHaveHangingOperation({ faults, effects, downBy }: ServerState): boolean {
  return faults.some((name, n) => name !== downBy && !hitsFencing(effects[n]));
}

/**
 * Returns when it is clear that a loop will go on: no server is about to join or to get current data, and
 * could then take over.
 */
function loopIsFinalMs(
  { servers }: ClusterState,
  loop: Loop,
  { startedMs, failsBack }: { startedMs: number; failsBack: boolean },
  waits: Waits,
): number {
  const all = Object.values(servers);
  const up = all.filter(({ power }) => power === 'up');
  // Without failback, the service stays in its loop when the other server has caught up.
  const mayResyncHelp = up.some(isResyncing) && (failsBack || !loop.interruptsService);
  if (all.some(({ power }) => power === 'booting') || mayResyncHelp) return Infinity;
  const [beganMs = 0] = loop.timesMs;
  const joinedMs = up.some(({ joining }) => joining !== null) ? startedMs + waits.startMs + reactionMs : 0;
  if (loop.interruptsService) return Math.max(beganMs, joinedMs);
  // The loop may have nothing to do with the service, so the usual timers must expire too.
  const quietMs = up.some(mayHaveHangingOperation) ? Math.max(waits.quietMs, waits.faultyMs) : waits.quietMs;
  return Math.max(beganMs + quietMs + reactionMs, joinedMs);
}
