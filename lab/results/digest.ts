import { createHash } from 'node:crypto';
import type { RunRecord } from './record.ts';
import type { TimelineEvent } from './timeline.ts';

/**
 * Returns a hash of what happened in a run, to the microsecond: every event, write, lock request and stall. It leaves out what depends
 * on the host or on earlier runs, and how a release words or explains the run.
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
  return createHash('sha256').update(JSON.stringify(happened)).digest('hex').slice(0, 16);
}

/** Returns the events without `client-tries`, which is derived from other events. */
export function observedIn({ events }: RunRecord): TimelineEvent[] {
  return events.filter(({ kind }) => kind !== 'client-tries');
}

/** Two events are the same if they have the same key. */
export function eventKey({ atMs, source, kind, node, subject, text, command }: TimelineEvent): string {
  return JSON.stringify([atMs, kind, node, subject, source === 'lab' || source === 'probe' ? command : text]);
}
