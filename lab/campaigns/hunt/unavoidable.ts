import { harmfulErrors } from '../../results/clients/client-errors.ts';
import { sum } from '../../results/figures.ts';
import type { Violation } from '../../results/hunts/hunt.ts';
import type { ClientResult, RunRecord } from '../../results/record.ts';
import { gapsOf } from '../../results/clients/stalls-outside-windows.ts';
import { periodsOf, type StateChange } from '../../explain/history/history.ts';
import { serversThatCouldServe, takenDownByCluster } from '../../explain/history/owed-service.ts';
import type { Period } from '../../results/events/timeline.ts';

/**
 * A failed write or a lost lock: when it was noticed, and the times in which the clients had been waiting for
 * a server.
 */
interface Harm {
  atMs: number;
  waits: Period[];
}

/** A server may report a failure slightly after its clients got the error. */
const eventLagMs = 250;

/**
 * Excuses failed writes or a lost lock: returns true if each of them came from a time in which no server
 * could serve.
 */
export function wasUnavoidable(
  kind: Violation['kind'],
  record: RunRecord,
  history: readonly StateChange[],
): boolean {
  const harms = harmsOf(kind, record);
  return harms.length > 0 && harms.every((harm) => isExcused(harm, history));
}

function harmsOf(kind: Violation['kind'], record: RunRecord): Harm[] {
  if (kind === 'failed-writes') return record.clients.flatMap(failedWritesOf);
  return kind === 'lost-lock' ? [lockLoss(record)] : [];
}

/** Harm is excused if no server could serve when it happened, or during most of the wait that led to it. */
function isExcused({ atMs, waits }: Harm, history: readonly StateChange[]): boolean {
  if (msWithoutServer({ startMs: atMs, endMs: atMs + eventLagMs }, history) > 0) return true;
  const waitedMs = sum(waits.map(({ startMs, endMs }) => endMs - startMs));
  return sum(waits.map((wait) => msWithoutServer(wait, history))) > waitedMs / 2;
}

function msWithoutServer({ startMs, endMs }: Period, history: readonly StateChange[]): number {
  const unavoidable = periodsOf(history, startMs, endMs).filter(
    (period) =>
      serversThatCouldServe(period.state, period.fromMs).length === 0 &&
      takenDownByCluster(history, period, period.fromMs).length === 0,
  );
  return sum(unavoidable.map(({ fromMs, toMs }) => toMs - fromMs));
}

/**
 * Returns each write that failed with a harmful error. Its wait began with the client's last acknowledged
 * write.
 */
function failedWritesOf({ workload, samples }: ClientResult): Harm[] {
  const isHarmful = (error: string): boolean =>
    error in harmfulErrors({ [error]: 1 }, { workload, lock: null, diskWasFull: false });
  const harms: Harm[] = [];
  let lastAckMs = 0;
  for (const [n, error] of samples.error.entries()) {
    const atMs = samples.endMs[n] ?? lastAckMs;
    if (error === null) lastAckMs = atMs;
    else if (isHarmful(error)) harms.push({ atMs, waits: [{ startMs: lastAckMs, endMs: atMs }] });
  }
  return harms;
}

/** Returns the loss of the lock, with its holder's stalls since the last proof that the lock was held. */
function lockLoss({ locks, clients, durationMs }: RunRecord): Harm {
  const atMs = locks?.lostMs ?? durationMs;
  // A refused attempt to take the lock proves that its holder still had it.
  const lastProof = locks?.tries.findLast(({ result, endMs }) => result === 'refused' && endMs < atMs);
  const provenMs = lastProof?.startMs ?? 0;
  const holder = clients.find(({ name }) => name === locks?.holder);
  const stalls = holder === undefined ? [] : gapsOf(holder, provenMs, atMs);
  const waits = stalls
    .filter(({ startMs }) => startMs < atMs)
    .map(({ startMs, endMs }) => ({ startMs: Math.max(startMs, provenMs), endMs: Math.min(endMs, atMs) }));
  return { atMs, waits };
}
