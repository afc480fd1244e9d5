import { phaseFacts } from '../../results/phases.ts';
import type { Phase } from '../../results/record.ts';
import type { PhaseMarker } from '../../stack.ts';
import type { Stall } from '../../results/stall.ts';
import type { TimelineEvent } from '../../results/timeline.ts';

/** The time at which one phase ends and the next one begins. */
interface Boundary {
  /** Whole milliseconds since the start of the stall. */
  offsetMs: number;
  atMs: number;
  uncertaintyMs: number;
}

/** How a phase ended. Without a boundary, its end was not observed. */
interface Ending {
  boundary: Boundary | null;
  evidence: string;
}

/**
 * Cuts a stall into phases. Each marker names a phase, and recognises the event that ends it.
 * The lengths of the phases, in whole milliseconds, add up to the stall.
 *
 * The first phase begins with the stall. Each one ends at the first matching event after the previous phase. There are three exceptions:
 * - If the only match came during an earlier phase, this phase took 0 s.
 * - An event after the stall (allowing for clock errors) did not delay the client, so its phase gets `observed: false`.
 * - If no event matches, the phase is not observed. Its time is part of the next observed phase, which lists it in `includes`.
 *
 * The last phase ends with the stall. Its name is the first of these that applies:
 * - `open`, if the clients were still blocked at the end of the window;
 * - `write`, if there are no markers;
 * - the name of the last marker, if that marker's phase is defined to end at the client's next write;
 * - `reconnect`.
 * @param stall the stall of one client, whose name is passed to the markers
 * @param events the events of the window, in any order
 */
export function cutIntoPhases(
  stall: Stall & { client?: string },
  markers: readonly PhaseMarker[],
  events: readonly TimelineEvent[],
): Phase[] {
  const inOrder = [...events].sort((a, b) => a.atMs - b.atMs);
  const phases: Phase[] = [];
  let from: Boundary = { offsetMs: 0, atMs: stall.startMs, uncertaintyMs: 0 };
  let includes: string[] = [];

  const addPhase = (marker: Omit<PhaseMarker, 'matches'>, { boundary, evidence }: Ending): void => {
    phases.push({
      name: marker.name,
      evidence,
      ...settingFieldsOf(marker),
      seconds: boundary && (boundary.offsetMs - from.offsetMs) / 1000,
      observed: boundary !== null,
      startMs: boundary && from.atMs,
      endMs: boundary?.atMs ?? null,
      includes: boundary ? includes : [],
      uncertaintyMs: boundary ? from.uncertaintyMs + boundary.uncertaintyMs : 0,
    });
    from = boundary ?? from;
    includes = boundary ? [] : [...includes, marker.name];
  };

  const lastMarker = markers.at(-1);
  const last = lastMarker !== undefined && endsWithStall(lastMarker.name) ? lastMarker : undefined;
  for (const marker of markers) {
    if (marker !== last) addPhase(marker, endingOf(marker, inOrder, from, stall));
  }
  const end = endOf(stall);
  if (stall.open) {
    const evidence = 'no acknowledged write until the end of the window';
    addPhase({ name: 'open' }, { boundary: end, evidence });
  } else {
    const rest = { name: markers.length === 0 ? 'write' : 'reconnect' };
    addPhase(last ?? rest, { boundary: end, evidence: 'first acknowledgement (writer)' });
  }
  return phases;
}

/** Returns true for phases that end with the client's next write. */
function endsWithStall(name: string): boolean {
  const known = phaseFacts(name);
  return known !== undefined && known.ends === undefined;
}

function settingFieldsOf({ governedBy, setting, timer, shorten }: Partial<PhaseMarker>): Partial<Phase> {
  return {
    ...(governedBy === undefined ? {} : { governedBy }),
    ...(setting !== undefined && { setting }),
    ...(timer && { timer }),
    ...(shorten === undefined ? {} : { shorten }),
  };
}

/** Returns a phase without its setting, timer, advice and `includes`, e.g. so that it can be relabelled. */
export function withoutSetting(phase: Phase): Phase {
  const { name, seconds, observed, startMs, endMs, evidence, uncertaintyMs } = phase;
  return { name, seconds, observed, startMs, endMs, includes: [], evidence, uncertaintyMs };
}

export const relabelled = (phase: Phase, name: string): Phase => ({ ...withoutSetting(phase), name });

function endOf(stall: Stall): Boundary {
  return { offsetMs: Math.round(stall.seconds * 1000), atMs: stall.endMs, uncertaintyMs: 0 };
}

function endingOf(
  marker: PhaseMarker,
  events: readonly TimelineEvent[],
  from: Boundary,
  stall: Stall & { client?: string },
): Ending {
  const seen = events.filter((event) => marker.matches(event, stall.client));
  const first = seen[0];
  if (first === undefined) return { boundary: null, evidence: 'its end was not observed' };
  const earlier = seen.findLast((event) => event.atMs < from.atMs);
  const next = seen.find((event) => event.atMs >= from.atMs);

  if (next !== undefined && next.atMs <= stall.endMs) {
    const again = earlier === undefined ? '' : `; also seen ${formatGap(from.atMs - first.atMs)} earlier`;
    const offsetMs = Math.min(Math.round(next.atMs - stall.startMs), endOf(stall).offsetMs);
    const boundary = { offsetMs, atMs: next.atMs, uncertaintyMs: next.uncertaintyMs };
    return { boundary, evidence: asEvidence(next) + again };
  }
  if (earlier !== undefined) {
    const since =
      from.offsetMs === 0 ? 'the stall began' : 'the previous phase ended, so the order was unusual';
    return {
      boundary: { ...from, uncertaintyMs: Math.max(from.uncertaintyMs, earlier.uncertaintyMs) },
      evidence: `${asEvidence(earlier)}, ${formatGap(from.atMs - earlier.atMs)} before ${since}`,
    };
  }
  if (first.atMs - first.uncertaintyMs <= stall.endMs)
    return {
      boundary: { ...endOf(stall), uncertaintyMs: first.uncertaintyMs },
      evidence: `${asEvidence(first)}, at the same time as the acknowledged write, within its uncertainty`,
    };
  return {
    boundary: null,
    evidence: `${asEvidence(first)}, but ${formatGap(first.atMs - stall.endMs)} after the stall`,
  };
}

export function asEvidence(event: TimelineEvent): string {
  const observer = event.node === undefined ? event.source : `${event.source} on ${event.node}`;
  return `${event.text} (${observer}, ±${event.uncertaintyMs.toFixed(1)} ms)`;
}

function formatGap(ms: number): string {
  return `${(ms / 1000).toFixed(3)} s`;
}
