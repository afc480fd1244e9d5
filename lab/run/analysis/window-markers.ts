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
 * A stall is split wherever the cluster could not act, e.g. because it had no quorum. The pieces in between are episodes, usually just
 * one. Returns a marker (a phase, and the event that ends it) for each phase to look for in an episode: those of the takeover if the
 * service moved, and otherwise those of an outage without a takeover.
 */
export function markersOf(
  window: WindowRequest & { takeover: Takeover },
  episode: Episode,
  events: readonly TimelineEvent[],
  phasesOf: (takeover: Takeover) => PhaseMarker[],
): readonly PhaseMarker[] {
  const { isFirst, state: stateAtEnd } = episode;
  const servers = stateAtEnd && Object.keys(stateAtEnd.servers);
  if (!isFirst) {
    // What the scenario expected applies only to the first episode, so assume no cause ('none').
    const seen = takeoverSeen(events, episode, 'none', window.takeover, servers);
    // If no server was demoted, the time did not go into stopping the service (`release`), but into waiting for the manager (`decide`).
    const isReleased = eventsDuring(events, episode).some(({ kind }) => kind === 'demoted');
    if (seen !== undefined)
      return phasesOf(seen).map((marker) =>
        marker.name === 'release' && !isReleased
          ? { name: 'decide', matches: (event) => marker.matches(event) }
          : marker,
      );
    // If there is no DRBD primary, the clients are not just waiting for their next retry, so start with the phase `unexplained`.
    return stateAtEnd && !hasPrimary(stateAtEnd)
      ? [phase('unexplained'), phase('reconnect')]
      : [phase('reconnect')];
  }
  const running = stateAtEnd && runningServers(stateAtEnd);
  // If the active server is down and writes never resumed, use the phases of a takeover, whatever the scenario expected.
  if (episode.open && running?.[0] !== undefined && !running.includes(window.from)) {
    const cause = window.cause === 'planned' ? 'planned' : 'node-lost';
    const expected = { ...window.takeover, cause, to: running[0] } as const;
    return phasesOf(takeoverSeen(events, episode, cause, expected, servers) ?? expected);
  }
  const seen = takeoverSeen(events, episode, window.cause, window.takeover, servers);
  // If the service was up all along, the clients only had to retry and reconnect, so keep only those phases.
  if (seen !== undefined && newServerWasAlreadyActive(seen, episode, events))
    return phasesOf(seen).filter(({ name }) => isClientPhase(name));
  // In a split brain, the old server may answer again once its DRBD drops the peer. The client then never waited for the takeover.
  const peerDropped = seen && unblockedByOldServer(seen.from, episode, events);
  if (peerDropped !== undefined)
    return withFirstPhaseEndingAt(peerDropped, replicationOutage(events, episode));
  const outageEnds = window.cause === 'none' ? window.outageEnds : undefined;
  const expectsBoot = outageEnds === 'service-started'; // The scenario has powered all servers off.
  const expectsRestart = outageEnds === 'service-restarted'; // The scenario's repair restarts the service.
  // If the scenario expects the service to start again, a start on the same server is not a takeover.
  const startedInPlace = (expectsBoot || expectsRestart) && seen?.to === window.from;
  // If the state of the cluster is unknown after a boot, assume that the service started on the same server.
  return seen === undefined || startedInPlace || (expectsBoot && stateAtEnd === undefined)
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
  const { startMs, endMs, client, state: stateAtEnd, open } = episode;
  const lastSecond = eventsDuring(events, { startMs: Math.max(startMs, endMs - 1000), endMs });
  const reply = lastSecond.findLast(({ kind, subject }) => kind === 'first-reply' && subject === client);
  const isSplit = stateAtEnd !== undefined && runningServers(stateAtEnd, isPrimary).length > 1;
  if (!isSplit || open || reply?.node !== oldServer) return undefined;
  return lastSecond.find(
    ({ kind, node, atMs }) => kind === 'replication-lost' && node === oldServer && atMs <= reply.atMs,
  );
}

/** Returns true at the end of a split brain: the old server was demoted, and the new one was already primary, so it logged no start or stop. */
function newServerWasAlreadyActive(
  { from, to }: Takeover,
  { state: stateAtEnd, open, endMs }: Episode,
  events: readonly TimelineEvent[],
): boolean {
  const has = (server: string, ...kinds: TimelineEvent['kind'][]): boolean =>
    events.some(({ node, kind, atMs }) => node === server && kinds.includes(kind) && atMs <= endMs);
  return (
    !open &&
    stateAtEnd !== undefined &&
    runningServers(stateAtEnd, isPrimary).includes(to) &&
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
  // If the scenario expects an outage without a takeover, these are its phases. The first one ends when the clients are unblocked.
  const expectedPhases = window.cause === 'none' ? outagePhases(window) : [];
  const wasUnblocked = during.some((event) => expectedPhases[0]?.matches(event));
  const faults = Object.values(episode.state?.servers ?? {}).flatMap((server) => server.faults);
  const isOnlySlow = faults.length > 0 && faults.every((name) => name === 'slow-disk');
  // Use the first of these explanations that applies.
  const [phases = []] = [
    wasUnblocked ? expectedPhases : [], // The event that the scenario expected has occurred.
    replicationOutage(events, episode), // DRBD gave up on its peer.
    isOnlySlow ? [] : expectedPhases, // Use the expected phases anyway, except for a slow disk, which never blocks writes.
    hasFaultEnded ? untilFaultEnds() : [], // A fault ended during the stall, so blame the time until then on it.
    resyncPhases(events, episode),
  ].filter((each) => each.length > 0);
  // The code below only adjusts the phase `outage`, which reports call "blocked by the fault".
  if (phases[0]?.name !== 'outage') return phases;
  // Both servers log the loss of the DRBD connection. End the phase at the active server's event, because that unblocks the writes.
  const gaveUp = during.find(({ kind, node }) => kind === 'replication-lost' && node === window.from);
  const markers = gaveUp && phases[0].matches(gaveUp) ? withFirstPhaseEndingAt(gaveUp, phases) : phases;
  // DRBD may suspend writes until its peer is fenced, so add a `fence` phase for a fencing, unless the connection was lost only after it.
  // `fenced` means that lab saw the power go off. SBD switches no power, so there we rely on the manager's log (`fence-confirmed`).
  const fencing = during.some(({ kind }) => kind === 'fenced') ? 'fenced' : 'fence-confirmed';
  const last = during.findLast(({ kind }) => kind === fencing || kind === 'replication-lost');
  return last?.kind === fencing ? markers.toSpliced(1, 0, phase('fence', { ends: [[fencing]] })) : markers;
}
