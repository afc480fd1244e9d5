import { isClientPhase } from '../../results/phases.ts';
import type { Phase } from '../../results/record.ts';
import type { Stall } from '../../results/stall.ts';
import { toleratedSeconds } from '../../results/stalls-outside-windows.ts';
import { eventsDuring, type TimelineEvent } from '../../results/timeline.ts';
import type { PhaseMarker } from '../../stack.ts';
import type { ClusterState } from '../../results/state/cluster-state.ts';
import type { StateChange } from '../../results/state/history.ts';
import { asEvidence, cutIntoPhases, relabelled } from './cut-into-phases.ts';
import { obstaclesDuring, type Stretch } from '../../results/state/obstacles.ts';

/** A part of a stall in which no obstacle, such as a lost quorum, blocks the cluster. It is `open` if no write ends it. */
export interface Episode extends Stall {
  client: string;
  /** True if the stall begins with this episode. A later one follows an obstacle or a takeover that was rolled back. */
  isFirst: boolean;
  /** The state of the cluster at the end of the episode; undefined if unknown. */
  state: ClusterState | undefined;
}

export interface Evidence {
  events: readonly TimelineEvent[];
  history: readonly StateChange[];
  /** Returns the phases that the cluster went through in an episode. */
  markersOf: (episode: Episode) => readonly PhaseMarker[];
  /** The setting that governs each obstacle, by phase name. */
  governedBy: Readonly<Partial<Record<string, string>>>;
}

/** Divides a stall into phases by what kept the service from working. The phases add up to the stall, to the millisecond. */
export function explainStall(stall: Stall & { client: string }, evidence: Evidence): Phase[] {
  const stretches = obstaclesDuring(stall, evidence.history);
  const [only, ...more] = stretches;
  if (more.length === 0 && only?.obstacle === undefined) {
    const state = only?.state;
    return withUnexplained(cutEpisode({ ...stall, isFirst: true, state }, evidence), state);
  }
  const offsetMs = (atMs: number): number =>
    atMs >= stall.endMs ? Math.round(stall.seconds * 1000) : Math.round(atMs - stall.startMs);
  const phases = stretches.flatMap((stretch, n): Phase[] => {
    const { obstacle, startMs, endMs, state, until } = stretch;
    const seconds = (offsetMs(endMs) - offsetMs(startMs)) / 1000;
    if (obstacle !== undefined) return obstaclePhases(obstacle, stretch, seconds, stall.open, evidence);
    const open = until !== undefined || stall.open;
    const cut = cutEpisode(
      { client: stall.client, startMs, endMs, seconds, open, isFirst: n === 0, state },
      evidence,
    );
    return until === undefined ? withUnexplained(cut, state) : closeInterrupted(cut, until);
  });
  return mergeAdjacent(phases);
}

function cutEpisode(episode: Episode, { events, markersOf }: Evidence): Phase[] {
  const { isFirst, open, startMs, endMs, client } = episode;
  const markers = isFirst ? withFailedResource(markersOf(episode), episode, events) : markersOf(episode);
  const own = events.filter(({ atMs }) => (isFirst || atMs > startMs) && (!open || atMs <= endMs));
  if (isFirst) return cutIntoPhases(episode, markers, own);
  // In a later episode, skip the first phases of the takeover if they happened earlier or were not needed.
  const first = markers.findIndex(
    (marker) =>
      marker.name === 'unexplained' ||
      isClientPhase(marker.name) ||
      own.some((event) => event.atMs <= endMs && marker.matches(event, client)),
  );
  return cutIntoPhases(episode, markers.slice(Math.max(0, first)), own);
}

function obstaclePhases(
  name: string,
  { startMs, endMs, until }: Stretch,
  seconds: number,
  isOpen: boolean,
  evidence: Evidence,
): Phase[] {
  // Blame no setting for a short wait: all startup timers are longer than `toleratedSeconds`.
  const governedBy = seconds > toleratedSeconds ? evidence.governedBy[name] : undefined;
  const common = {
    observed: true,
    startMs,
    endMs,
    seconds,
    includes: [],
    uncertaintyMs: until?.uncertaintyMs ?? 0,
  };
  const phase = { ...common, name, ...(governedBy !== undefined && { governedBy }) };
  if (until !== undefined) return [{ ...phase, evidence: asEvidence(until) }];
  const unseen = 'a write was acknowledged, although no server appeared to be active';
  if (!isOpen) return [{ ...common, name: 'unexplained', evidence: unseen }];
  const rest = 'no acknowledged write until the end of the window';
  return [
    { ...phase, evidence: rest },
    { ...common, name: 'open', startMs: endMs, seconds: 0, evidence: rest },
  ];
}

/** Ends an episode at the event (`by`) that interrupted it. The leftover time goes to the phase that was in progress. */
function closeInterrupted(phases: readonly Phase[], by: TimelineEvent): Phase[] {
  const rest = phases.at(-1);
  if (rest === undefined) return [];
  const underWay = phases.find(({ name }) => name === rest.includes[0]);
  const isBrief = (rest.seconds ?? 0) < 1;
  const name = underWay?.name ?? (phases.length > 1 ? 'reconnect' : isBrief ? 'write' : 'unexplained');
  return [
    ...phases.slice(0, -1).filter(({ observed }) => observed),
    { ...underWay, ...rest, name, includes: [], evidence: `interrupted: ${asEvidence(by)}` },
  ];
}

/** Relabels as `unexplained` a slow write without a fault, and a client phase that absorbed unobserved cluster phases. */
function withUnexplained(phases: readonly Phase[], state: ClusterState | undefined): Phase[] {
  const isClusterPhase = (name: string): boolean => !isClientPhase(name);
  const clusterPhases = phases.filter(({ name }) => isClusterPhase(name)).length;
  const isFaulty = Object.values(state?.servers ?? {}).some(({ faults }) => faults.length > 0);
  return phases.map((phase) => {
    const { name, seconds, includes } = phase;
    const missed = includes.filter(isClusterPhase).length;
    const isUnexplained =
      name === 'write'
        ? state !== undefined && !isFaulty && (seconds ?? 0) > toleratedSeconds
        : !isClusterPhase(name) && (seconds ?? 0) >= 1 && missed > 0 && missed >= Math.min(2, clusterPhases);
    return isUnexplained ? { ...relabelled(phase, 'unexplained'), includes } : phase;
  });
}

/** Joins a phase that continues across two stretches, and leaves out obstacles that took no time. */
function mergeAdjacent(phases: readonly Phase[]): Phase[] {
  const all: Phase[] = [];
  for (const phase of phases) {
    const last = all.at(-1);
    if (phase.seconds === 0 && phase !== phases.at(-1) && phase.includes.length === 0) continue;
    if (last?.name !== phase.name || last.seconds === null || phase.seconds === null) all.push(phase);
    else
      all[all.length - 1] = {
        ...last,
        ...phase,
        startMs: last.startMs,
        seconds: Math.round(1000 * (last.seconds + phase.seconds)) / 1000,
      };
  }
  return all;
}

/** If one of these events precedes a failed monitor, that failure is a side effect of the stall, not its cause. */
const otherCauses = ['token-lost', 'peer-dead', 'replication-lost', 'resource-stopping', 'fenced'];

/** Corrects the phases of a stall in which Pacemaker restarted or moved a resource because its monitor failed. */
function withFailedResource(
  markers: readonly PhaseMarker[],
  episode: Episode,
  events: readonly TimelineEvent[],
): readonly PhaseMarker[] {
  const during = eventsDuring(events, episode);
  const failure = during.find(({ shows }) => shows === 'monitor-failed');
  const reaction = during.find(({ kind }) => otherCauses.includes(kind));
  if (failure === undefined || reaction?.kind !== 'resource-stopping' || reaction.atMs < failure.atMs)
    return markers;
  const monitor: PhaseMarker = {
    name: 'monitor',
    governedBy: 'the interval and timeout of the monitor',
    matches: (event) => event === failure,
  };
  const starts = during.filter(({ kind }) => kind === 'resource-started');
  if (episode.open || starts.length === 0) return markers;
  if (starts.some(({ node }) => node !== reaction.node)) return [monitor, ...markers];
  // The markers of client phases may expect a reply from the other server, so make them accept this server's events too.
  const nodes = [...new Set(during.flatMap(({ node }) => node ?? []))];
  const onSameServer = (marker: PhaseMarker): PhaseMarker => ({
    ...marker,
    matches: (event, client) =>
      event.node === reaction.node
        ? nodes.some((node) => marker.matches({ ...event, node }, client))
        : marker.matches(event, client),
  });
  return [
    monitor,
    { name: 'restart', matches: (event) => event === starts.at(-1) },
    ...markers.filter(({ name }) => isClientPhase(name)).map(onSameServer),
  ];
}
