import { isClientPhase } from '../../results/phases.ts';
import { eventsDuring, type TimelineEvent } from '../../results/timeline.ts';
import type { WindowRequest } from '../../scenario.ts';
import type { PhaseMarker, Takeover } from '../../stack.ts';
import { phase } from '../../stack/phase-marker.ts';
import { hasPrimary, isPrimary, runningServers } from '../../results/state/cluster-state.ts';
import type { Episode } from './explain-stall.ts';
import { takeoverSeen } from './observed-takeover.ts';
import { outagePhases, replicationOutage, resyncPhases, untilFaultEnds } from './outage.ts';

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
    // If there is no DRBD primary, the clients are not just waiting for their next retry, so start with the phase `unexplained`.
    return state && !hasPrimary(state) ? [phase('unexplained'), phase('reconnect')] : [phase('reconnect')];
  }
  const running = state && runningServers(state);
  // If the active server is down and writes never resumed, use the phases of a takeover, whatever the scenario expected.
  if (episode.open && running?.[0] !== undefined && !running.includes(window.from)) {
    const cause = window.cause === 'planned' ? 'planned' : 'node-lost';
    const expected = { ...window.takeover, cause, to: running[0] } as const;
    return phasesOf(takeoverSeen(events, episode, cause, expected, servers) ?? expected);
  }
  const seen = takeoverSeen(events, episode, window.cause, window.takeover, servers);
  if (seen !== undefined && wasActiveAlready(seen, episode, events))
    return phasesOf(seen).filter(({ name }) => isClientPhase(name));
  // In a split brain, the old server may answer again once its DRBD drops the peer. The client then never waited for the takeover.
  const peerDropped = seen && unblockedByOldServer(seen.from, episode, events);
  if (peerDropped !== undefined)
    return withFirstPhaseEndingAt(peerDropped, replicationOutage(events, episode));
  const outageEnds = window.cause === 'none' ? window.outageEnds : undefined;
  // `takeoverSeen` also reports a start on the same server. That is no takeover if the scenario expects the service to start again,
  // either after a power loss (`service-started`) or after a repair (`service-restarted`).
  const isRestart =
    (outageEnds === 'service-started' || outageEnds === 'service-restarted') && seen?.to === window.from;
  // If the cluster's state is unknown after such a power loss, assume that the service started on the same server.
  return seen === undefined || isRestart || (outageEnds === 'service-started' && state === undefined)
    ? markersWithoutTakeover(window, episode, events)
    : phasesOf(seen);
}

function withFirstPhaseEndingAt(end: TimelineEvent, markers: readonly PhaseMarker[]): PhaseMarker[] {
  return markers.map((marker, n) => (n === 0 ? { ...marker, matches: (event) => event === end } : marker));
}

/** In a split brain, returns the event in which the old server's DRBD dropped its peer, if that server then answered the client. */
function unblockedByOldServer(
  oldServer: string,
  episode: Episode,
  events: readonly TimelineEvent[],
): TimelineEvent | undefined {
  const { startMs, endMs, client, state, open } = episode;
  const lastSecond = eventsDuring(events, { startMs: Math.max(startMs, endMs - 1000), endMs });
  const reply = lastSecond.findLast(({ kind, subject }) => kind === 'first-reply' && subject === client);
  const isSplit = state !== undefined && runningServers(state, isPrimary).length > 1;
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
    runningServers(state, isPrimary).includes(to) &&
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
  // The phases that the scenario expects, if it names the event that will unblock the clients, such as the repair.
  const expectedPhases = window.cause === 'none' ? outagePhases(window) : [];
  const wasUnblocked = during.some((event) => expectedPhases[0]?.matches(event));
  const faults = Object.values(episode.state?.servers ?? {}).flatMap((server) => server.faults);
  const isOnlySlow = faults.length > 0 && faults.every((name) => name === 'slow-disk');
  // Use the first of these explanations that applies.
  const [phases = []] = [
    wasUnblocked ? expectedPhases : [], // The event that the scenario expected has occurred.
    replicationOutage(events, episode), // DRBD gave up on its peer.
    isOnlySlow ? [] : expectedPhases, // The expected event did not occur. Blame the fault anyway, unless it is a slow disk.
    hasFaultEnded ? untilFaultEnds() : [], // A fault ended during the stall, so blame the time until then on it.
    resyncPhases(events, episode),
  ].filter((each) => each.length > 0);
  // The rest only concerns the phase `outage`, which reports call "blocked by the fault".
  if (phases[0]?.name !== 'outage') return phases;
  // Both servers log the loss of the DRBD connection. End the phase at the active server's event, because that unblocks the writes.
  const gaveUp = during.find(({ kind, node }) => kind === 'replication-lost' && node === window.from);
  const markers = gaveUp && phases[0].matches(gaveUp) ? withFirstPhaseEndingAt(gaveUp, phases) : phases;
  // If the peer was fenced after DRBD lost the connection, add a `fence` phase, because DRBD may suspend writes until then.
  const fencing = during.some(({ kind }) => kind === 'fenced') ? 'fenced' : 'fence-confirmed'; // SBD only has the latter.
  const last = during.findLast(({ kind }) => kind === fencing || kind === 'replication-lost');
  return last?.kind === fencing ? markers.toSpliced(1, 0, phase('fence', { ends: [[fencing]] })) : markers;
}
