import { shortHash } from '../util/ids/short-hash.ts';
import type { RunRecord } from './record.ts';
import type { TimelineEvent } from './events/timeline.ts';

/**
 * Hashes every event, write, lock request and stall of a run, to the microsecond, to check whether two runs
 * were identical. Leaves out anything that depends on the host, on earlier runs, or on how this version of
 * lab words and explains a run.
 */
export function digestOf(record: RunRecord): string {
  const { clients, windows, locks, durationMs } = record;
  const happened = [
    durationMs,
    observedIn(record).map(eventKey),
    clients.map(({ name, lost, samples }) => [name, lost, samples.startMs, samples.endMs, samples.error]),
    windows.map(({ name, stallSeconds }) => [name, stallSeconds]),
    locks?.tries.map(({ startMs, endMs, result }) => [startMs, endMs, result]),
    ...(record.applications ?? []).map(({ samples }) => [samples.startMs, samples.endMs, samples.error]),
  ];
  return shortHash(JSON.stringify(happened), 16);
}

/** Returns the events without `client-tries` and `write-hangs`, which follow from other data. */
export function observedIn({ events }: RunRecord): TimelineEvent[] {
  return events.filter(({ kind }) => kind !== 'client-tries' && kind !== 'write-hangs');
}

/**
 * Returns a key for comparing events. It omits the text of events from lab and its writers (`probe`), which
 * may be reworded.
 */
export function eventKey({ atMs, source, kind, node, subject, text, command }: TimelineEvent): string {
  return JSON.stringify([atMs, kind, node, subject, source === 'lab' || source === 'probe' ? command : text]);
}
