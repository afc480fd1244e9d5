import { phaseFacts } from '../../results/phases.ts';
import type { Stall } from '../../results/stall.ts';
import type { TimelineEvent } from '../../results/timeline.ts';
import type { PhaseMarker } from '../../stack.ts';

/** If one of these comes first, a failed monitor is a side effect of the stall. */
const otherCauses = ['token-lost', 'peer-dead', 'replication-lost', 'resource-stopping', 'fenced'];

/**
 * Corrects the phases of a stall in which Pacemaker acted because a monitor failed. It then restarts the resource, or moves it.
 */
export function withFailedResource(
  markers: readonly PhaseMarker[],
  { startMs, endMs, open }: Pick<Stall, 'startMs' | 'endMs' | 'open'>,
  events: readonly TimelineEvent[],
): readonly PhaseMarker[] {
  const during = events.filter(({ atMs }) => atMs >= startMs && atMs <= endMs);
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
  if (open || starts.length === 0) return markers;
  if (starts.some(({ node }) => node !== reaction.node)) return [monitor, ...markers];
  // The phases of the clients may expect the answer of another server.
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
    ...markers.filter(({ name }) => phaseFacts(name)?.ofClient === true).map(onSameServer),
  ];
}
