import { isClientPhase } from '../../results/phases.ts';
import { eventsDuring, type TimelineEvent } from '../../results/timeline.ts';
import type { WindowRequest } from '../../scenario.ts';
import type { PhaseMarker, Takeover } from '../../stack.ts';
import { phase } from '../../stack/phase-marker.ts';
import { hasPrimary, isPrimary, serversThat } from '../../results/state/cluster-state.ts';
import type { Episode } from './explain-stall.ts';
import { takeoverSeen } from './observed-takeover.ts';
import { outagePhases, replicationOutage, resyncPhases } from './outage.ts';

/**
 * Returns the phases to look for in an episode. Most stalls are a single episode. If something blocks the cluster for a while, such
 * as a lost quorum, the times before and after that are separate episodes. An episode gets the phases of the takeover that was seen
 * in it. If none was seen, it gets the phases of a stall in which the service stays on its server.
 */
export function markersOf(
  window: WindowRequest & { takeover: Takeover },
  episode: Episode,
  events: readonly TimelineEvent[],
  phasesOf: (takeover: Takeover) => PhaseMarker[],
): readonly PhaseMarker[] {
  const { isFirst, state } = episode;
  const servers = state && Object.keys(state.servers);
  if (!isFirst) {
    const seen = takeoverSeen(events, episode, 'none', window.takeover, servers);
    // If no server was demoted, nothing was released, so the phase `release` is renamed to `decide`.
    const isReleased = eventsDuring(events, episode).some(({ kind }) => kind === 'demoted');
    if (seen !== undefined)
      return phasesOf(seen).map((marker) =>
        marker.name === 'release' && !isReleased
          ? { name: 'decide', matches: (event) => marker.matches(event) }
          : marker,
      );
    // Without a primary, the stall cannot be blamed on the clients' retries.
    return state && !hasPrimary(state) ? [phase('unexplained'), phase('reconnect')] : [phase('reconnect')];
  }
  const runningServers = state && serversThat(state);
  // If the active server is down and writes never resumed, use the phases of a takeover, whatever the scenario expected.
  if (episode.open && runningServers?.[0] !== undefined && !runningServers.includes(window.from)) {
    const cause = window.cause === 'planned' ? 'planned' : 'node-lost';
    const expected = { ...window.takeover, cause, to: runningServers[0] } as const;
    return phasesOf(takeoverSeen(events, episode, cause, expected, servers) ?? expected);
  }
  const seen = takeoverSeen(events, episode, window.cause, window.takeover, servers);
  if (seen !== undefined && wasActiveAlready(seen, episode, events))
    return phasesOf(seen).filter(({ name }) => isClientPhase(name));
  const unblocking = seen && unblockingOf(seen.from, episode, events);
  if (unblocking !== undefined)
    return replicationOutage(events, episode).map((marker) =>
      marker.name === 'outage' ? { ...marker, matches: (event) => event === unblocking } : marker,
    );
  const outageEnds = window.cause === 'none' ? window.outageEnds : undefined;
  // After a boot or a repair, the start of the service on the same server looks like a takeover, but is not one.
  const isRestart =
    (outageEnds === 'service-started' || outageEnds === 'service-restarted') && seen?.to === window.from;
  // If the state of the cluster is unknown, trust the scenario, which expects a start after a boot.
  return seen === undefined || isRestart || (outageEnds === 'service-started' && state === undefined)
    ? markersWithoutTakeover(window, episode, events)
    : phasesOf(seen);
}

/**
 * In a split brain, the old server may answer the client as soon as DRBD has dropped its peer. The client then never waited for the
 * takeover. Returns that event of DRBD if it ended the stall.
 */
function unblockingOf(
  oldServer: string,
  episode: Episode,
  events: readonly TimelineEvent[],
): TimelineEvent | undefined {
  const { startMs, endMs, client, state, open } = episode;
  const lastSecond = eventsDuring(events, { startMs: Math.max(startMs, endMs - 1000), endMs });
  const reply = lastSecond.findLast(({ kind, subject }) => kind === 'first-reply' && subject === client);
  const isSplit = state !== undefined && serversThat(state, isPrimary).length > 1;
  if (!isSplit || open || reply?.node !== oldServer) return undefined;
  return lastSecond.find(
    ({ kind, node, atMs }) => kind === 'replication-lost' && node === oldServer && atMs <= reply.atMs,
  );
}

/** Returns true if one of two active servers stepped down. The other has nothing to start; the clients only have to find it. */
function wasActiveAlready(
  { from, to }: Takeover,
  { state, open, endMs }: Episode,
  events: readonly TimelineEvent[],
): boolean {
  const has = (server: string, ...kinds: TimelineEvent['kind'][]): boolean =>
    events.some(({ node, kind, atMs }) => node === server && kinds.includes(kind) && atMs <= endMs);
  return (
    !open &&
    state !== undefined &&
    serversThat(state, isPrimary).includes(to) &&
    has(from, 'demoted') &&
    !has(to, 'promoted', 'mounted', 'serving', 'resource-stopping')
  );
}

function markersWithoutTakeover(
  window: WindowRequest,
  episode: Episode,
  events: readonly TimelineEvent[],
): readonly PhaseMarker[] {
  const during = eventsDuring(events, episode);
  const hasFaultEnded = during.some(
    ({ kind, atMs }) => kind === 'fault-lifted' && atMs > episode.startMs + 1000,
  );
  // The scenario may expect clients to wait (`outageMs`) until a certain event, such as the end of the fault.
  const expectedWait = window.cause === 'none' ? outagePhases(window) : [];
  const isSeen = during.some((event) => expectedWait[0]?.matches(event));
  const faults = Object.values(episode.state?.servers ?? {}).flatMap((server) => server.faults);
  // Slow disks delay writes but do not block them. If that is the only fault, use the expected wait only if its event occurred.
  const isOnlySlow = faults.length > 0 && faults.every((name) => name === 'slow-disk');
  // Use the first explanation that applies. A fault only explains the stall if it ended during the stall.
  const [markers = []] = [
    isSeen ? expectedWait : [],
    replicationOutage(events, episode),
    isOnlySlow ? [] : expectedWait,
    hasFaultEnded ? outagePhases({ outageMs: 0 }) : [],
    resyncPhases(events, episode),
  ].filter((each) => each.length > 0);
  if (markers[0]?.name !== 'outage') return markers;
  // Both servers report a lost connection, but the clients wait for the active one.
  const gaveUp = during.find(({ kind, node }) => kind === 'replication-lost' && node === window.from);
  if (gaveUp && markers[0].matches(gaveUp))
    markers[0] = { ...markers[0], matches: (event) => event === gaveUp };
  // Add a `fence` phase if fencing came last, since DRBD may suspend writes until then. SBD only produces `fence-confirmed`.
  const fencing = during.some(({ kind }) => kind === 'fenced') ? 'fenced' : 'fence-confirmed';
  const last = during.findLast(({ kind }) => kind === fencing || kind === 'replication-lost');
  return last?.kind === fencing ? markers.toSpliced(1, 0, phase('fence', { ends: [[fencing]] })) : markers;
}
