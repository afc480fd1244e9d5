import { phaseFacts } from '../results/phases.ts';
import type { Phase, RunRecord, Window } from '../results/record.ts';
import type { PhaseMarker } from '../stack.ts';
import { phase } from '../stack/phase-marker.ts';
import { historyOf } from '../state/history.ts';
import { explainStall, type Episode } from './explain-stall.ts';
import { stretchesOf } from './obstacles.ts';

/** Earlier releases took every stall for one takeover. This cuts those stalls again in which the events show more. */
export function withCurrentPhases(record: RunRecord): RunRecord {
  const { events } = record;
  // Releases that know the state of the cluster also name the fault in its events.
  if (events.some(({ kind, subject }) => kind === 'fault-injected' && subject !== undefined)) return record;
  const history = historyOf(record);
  const windows = record.windows.map((window): Window => {
    const stall = window.stalls.find(({ client }) => client === window.worst);
    if (stall === undefined || stretchesOf(stall, history).every(({ obstacle }) => obstacle === undefined))
      return window;
    const recorded = window.phases.filter(({ name }) => !['open', 'server-boot', 'form'].includes(name));
    // If the takeover never came about, the record has the phases of an outage instead.
    const isLost = ({ isFirst, state }: Episode): boolean =>
      isFirst &&
      recorded[0]?.name === 'outage' &&
      Object.values(state?.servers ?? {}).some(({ declaredDead }) => declaredDead);
    const fences = events.some(({ kind }) => kind.startsWith('fence'));
    const waited = window.phases.find(({ name }) => name === 'form')?.governedBy;
    const phases = explainStall(stall, {
      events,
      history,
      markersOf: (episode) =>
        isLost(episode)
          ? [phase('detect'), phase(fences ? 'fence' : 'decide'), phase('reconnect')]
          : recorded.map((each) => markerOf(each, episode)),
      governedBy: waited === undefined ? {} : { 'wait-for-peer': waited },
    });
    return { ...window, phases };
  });
  return windows.every((window, n) => window === record.windows[n])
    ? record
    : { ...record, windows, phases: windows[0]?.phases ?? [] };
}

/** The stack may be gone or changed. A phase ends where the record says, if that is in the episode, or else as in the table of phases. */
function markerOf({ name, endMs, seconds, governedBy, shorten }: Phase, episode: Episode): PhaseMarker {
  const isInside = endMs !== null && endMs > episode.startMs && endMs <= episode.endMs;
  const ends = phaseFacts(name)?.ends ?? [];
  return {
    name,
    matches: ({ atMs, kind, subject }) =>
      isInside && seconds !== 0
        ? atMs === endMs
        : ends.some(([wanted, about = subject]) => kind === wanted && subject === about) &&
          atMs >= episode.startMs,
    ...(governedBy !== undefined && { governedBy }),
    ...(shorten !== undefined && { shorten }),
  };
}
