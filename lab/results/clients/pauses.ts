import type { Period } from '../events/timeline.ts';
import { sum } from '../figures.ts';
import type { ClientResult, RunRecord } from '../record.ts';
import { machineOf } from './own-client.ts';

/** Shorter delays are normal on a busy machine. */
export const shortestPauseMs = 250;

/** Returns the times in which a client of a real cluster itself stood still, in order and without overlaps. */
export function pausesOf(
  { name, samples }: Pick<ClientResult, 'name' | 'samples'>,
  { events }: Pick<RunRecord, 'events'>,
): Period[] {
  const watched = events
    .filter(({ kind, node }) => kind === 'client-paused' && node === machineOf(name))
    .map(({ atMs, ms = 0 }) => ({ startMs: atMs - ms, endMs: atMs }));
  // An operation starts when it is due, or when the one before it has ended.
  const lateStarts = samples.startMs.flatMap((endMs, n) => {
    const startMs = Math.max(samples.dueMs[n] ?? endMs, samples.endMs[n - 1] ?? 0);
    return endMs - startMs >= shortestPauseMs ? { startMs, endMs } : [];
  });
  const pauses: Period[] = [];
  for (const pause of [...watched, ...lateStarts].sort((a, b) => a.startMs - b.startMs)) {
    const last = pauses.at(-1);
    if (last !== undefined && pause.startMs <= last.endMs) last.endMs = Math.max(last.endMs, pause.endMs);
    else pauses.push(pause);
  }
  return pauses;
}

export const pausedMsIn = ({ startMs, endMs }: Period, pauses: readonly Period[]): number =>
  sum(pauses.map((pause) => Math.max(0, Math.min(endMs, pause.endMs) - Math.max(startMs, pause.startMs))));
