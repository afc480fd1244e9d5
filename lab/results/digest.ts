import { createHash } from 'node:crypto';
import type { RunRecord } from './record.ts';

/**
 * Returns a hash of what happened in a run, to the microsecond: every event, write, lock request, stall and phase. It leaves out what
 * depends on the host or on earlier runs: dates, the name of the run, predictions.
 */
export function digestOf({ events, clients, windows, locks, durationMs }: RunRecord): string {
  const happened = [
    durationMs,
    events.map(eventKey),
    clients.map(({ name, lost, samples }) => [name, lost, samples.startMs, samples.endMs, samples.error]),
    windows.map(({ name, stallSeconds, phases }) => [name, stallSeconds, phases.map(({ endMs }) => endMs)]),
    locks?.tries.map(({ startMs, endMs, result }) => [startMs, endMs, result]),
  ];
  return createHash('sha256').update(JSON.stringify(happened)).digest('hex').slice(0, 16);
}

/** Two events are the same if they have the same key. */
export function eventKey({ atMs, kind, node, subject, text }: RunRecord['events'][number]): string {
  return JSON.stringify([atMs, kind, node, subject, text]);
}
