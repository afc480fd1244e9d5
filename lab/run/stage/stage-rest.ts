import {
  isActive,
  isPrimary,
  isRedundant,
  runningServers,
  type ClusterState,
} from '../../results/state/cluster-state.ts';
import { historyOf } from '../../explain/history/history.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Stage } from '../../scenario.ts';
import type { Timeouts } from '../../stack.ts';
import type { OutageInspector } from '../observe/outage-inspector.ts';
import type { WaitContext } from './cluster-waits.ts';
import type { StageFaults } from './stage-faults.ts';
import type { StageLog } from './stage-log.ts';

interface RestParts extends Pick<StageFaults, 'noteEndedFaults'> {
  waiting: WaitContext;
  log: StageLog;
  timeouts: Timeouts;
  inspector: OutageInspector;
  noteCrashes: (() => Promise<void>) | undefined;
}

export interface StageRest extends Pick<Stage, 'rest'> {
  /**
   * Waits for a takeover that is still in progress after the scenario. Returns false if the cluster never
   * comes to rest.
   */
  finishMove: () => Promise<boolean>;
}

export function stageRest({
  waiting,
  log,
  timeouts,
  inspector,
  noteEndedFaults,
  noteCrashes,
}: RestParts): StageRest {
  return {
    rest: () =>
      log.step(
        'wait for the cluster to come to rest',
        async () => {
          await untilRest(waiting, timeouts.takeoverMs, noteEndedFaults);
          await noteCrashes?.();
          await inspector.beforeRepair();
        },
        'rest',
      ),
    finishMove: () =>
      log.step('wait until the service has stopped moving', async () => {
        if (await untilRest(waiting, timeouts.failbackMs, noteEndedFaults)) return true;
        const seconds = Math.round(timeouts.failbackMs / 1000);
        const text =
          waiting.watch.loop === undefined
            ? `the cluster was still changing ${seconds} s after the scenario, so its final state was not judged`
            : 'the cluster was still repeating itself after the scenario, so its final state was not judged';
        log.note(text, 'never-at-rest');
        return false;
      }),
  };
}

/**
 * How long a healthy cluster must stay unchanged to count as at rest. If a timer will trigger a failback,
 * these 15 s start when it expires.
 */
const healthyForMs = 15_000;

function isHealthy(state: ClusterState): boolean {
  const isIdle = Object.values(state.servers).every(
    ({ faults, joining, busy }) => faults.length + busy.length === 0 && joining === null,
  );
  return isIdle && isRedundant(state) && runningServers(state, isActive).length === 1;
}

/**
 * Returns true if the service is stopping, starting, in a loop, or down but may still return. Starting DRBD
 * on the standby does not count.
 */
export function isMoving({ watch }: WaitContext): boolean {
  if (watch.loop !== undefined) return true;
  const active = runningServers(watch.state, isActive);
  // heartbeat does not log the end of its scripts, so 'takeover' can stay in `busy` after the service is up.
  // Ignore such a server. A takeover that is still running is caught by `active.length === 0`.
  const busy = runningServers(
    watch.state,
    (server) => isPrimary(server) && server.busy.length > 0 && !server.busy.includes('takeover'),
  );
  return (
    watch.isFullyObserved && (active.length === 0 || busy.length > 0) && watch.nowMs() < watch.settlesAtMs()
  );
}

/** Returns a string that changes whenever the primary role or a service address moves to another server. */
export function placementFingerprint({ servers }: ClusterState): string {
  return JSON.stringify(Object.values(servers).map((server) => [isPrimary(server), server.addresses]));
}

/** Returns true if a server gave up the primary role or a service address after this time. */
export function wasReleasedAfter(ms: number, events: readonly TimelineEvent[]): boolean {
  return historyOf({ events: events.toSorted((a, b) => a.atMs - b.atMs) })
    .filter(({ event }) => event.atMs > ms && ['demoted', 'address-removed'].includes(event.kind))
    .some(({ before, state }) => placementFingerprint(before) !== placementFingerprint(state));
}

/**
 * Waits until the cluster stops changing. If a reboot has cleared a fault, records that fault as healed.
 * While a link is flapping, the state never stops changing, so only a state that was not seen before counts
 * as a change.
 * @returns false if the cluster repeats itself, or was still changing at the timeout
 */
async function untilRest(
  { watch, signal }: WaitContext,
  timeoutMs: number,
  noteEndedFaults: StageFaults['noteEndedFaults'],
): Promise<boolean> {
  const usualDeadlineMs = watch.nowMs() + timeoutMs;
  let deadlineMs = usualDeadlineMs;
  const seenStates = new Set<string>();
  let lastNewStateMs = Infinity;
  const checkedBoots = new Map<string, number>();
  for (;;) {
    if (watch.nowMs() < usualDeadlineMs) deadlineMs = Math.max(deadlineMs, watch.failbackDueMs() + timeoutMs);
    for (const node of runningServers(watch.state, ({ joining, watched }) => watched && joining === null)) {
      const boots = watch.bootsOf(node);
      if (boots > (checkedBoots.get(node) ?? 0)) await noteEndedFaults(node);
      checkedBoots.set(node, boots);
    }
    const state = JSON.stringify(watch.state, (key, value: unknown) => (key === 'behindSinceMs' ? 0 : value));
    const isFlapping = Object.values(watch.state.servers).some(({ effects }) =>
      effects.some(({ link }) => link === 'flapping'),
    );
    if (isFlapping && !seenStates.has(state)) lastNewStateMs = watch.nowMs();
    seenStates.add(state);
    const ignoreChangesAfterMs = isFlapping ? lastNewStateMs : Infinity;
    const isLooping = watch.loop !== undefined;
    const settlesAtMs =
      isHealthy(watch.state) && !isLooping
        ? Math.max(watch.changedMs, watch.failbackDueMs()) + healthyForMs
        : watch.settlesAtMs(deadlineMs, ignoreChangesAfterMs);
    if (watch.nowMs() >= settlesAtMs) return !isLooping;
    // Not every cluster manager logs the end of each action, so count the cluster as at rest if nothing
    // changed for half the timeout.
    if (watch.nowMs() >= deadlineMs) return watch.changedMs < deadlineMs - timeoutMs / 2;
    await watch.next(Math.min(settlesAtMs, deadlineMs), signal);
  }
}
