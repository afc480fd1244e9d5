import type { WriterData } from '../../probe.ts';
import { isOwnClient } from '../../results/clients/own-client.ts';
import { failingStretches } from '../../results/clients/stall.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { ClientResult, RunRecord, Window } from '../../results/record.ts';
import type { ReadBackResult } from '../../stack.ts';
import { round, type Journal } from '../observe/journal.ts';
import { readBacksOf } from '../writers/written-records.ts';
import { blankRecord, type RunIdentity } from './identity.ts';

export type MeasuredWriter = WriterData & Pick<ClientResult, 'workload' | 'service'>;

/** What a site has seen of a run, besides the events in its journal. */
export interface Observed extends Pick<RunRecord, 'locks' | 'applications'> {
  identity: RunIdentity;
  writers: readonly MeasuredWriter[];
  readBacks: Pick<ReadBackResult, 'texts'> | null;
  /** The texts of the log files to keep beside the record, by their paths. */
  logs: ReadonlyMap<string, string>;
  /** Returns the fields that depend on what the site can see. */
  describe(run: Pick<RunRecord, 'events' | 'durationMs' | 'broken'>): Described;
  /** Adds what a model of the cluster expects of each stall. */
  withExpectations?(facts: RunRecord): RunRecord;
}

export type Described = Pick<RunRecord, 'accelerator' | 'windows'> &
  Partial<Omit<RunRecord, keyof RunIdentity | 'clients' | 'verdict' | 'checks'>>;

/**
 * Returns the facts of a run: its events, writes, stalls and inspections. Nothing is explained or judged yet.
 * @param broken why the run was aborted, if it was
 */
export function buildRecord(observed: Observed, journal: Journal, broken: string | null): RunRecord {
  const { identity, writers, readBacks, locks, applications } = observed;
  const builtIn = writers.filter(({ client }) => !isOwnClient(client));
  const events = [...journal.events, ...writerEvents(builtIn, broken), ...lockEvents(locks)];
  events.sort((a, b) => a.atMs - b.atMs);
  const run = { events, durationMs: round(journal.nowMs()), broken };
  const described = observed.describe(run);
  const { windows } = described;
  return {
    ...blankRecord(identity, broken),
    ...run,
    stallSeconds: windows[0]?.stallSeconds ?? null,
    clients: writers.map((writer) => clientResult(writer, readBacks, windows)),
    ...(applications && { applications }),
    locks,
    files: [...observed.logs.keys()],
    ...described,
  };
}

export function clientResult(
  writer: MeasuredWriter,
  readBacks: Pick<ReadBackResult, 'texts'> | null,
  windows: readonly Window[],
): ClientResult {
  const samples = [...writer.samples].sort((a, b) => a.dueMs - b.dueMs);
  const errors: Record<string, number> = {};
  for (const { error } of samples) if (error !== null) errors[error] = (errors[error] ?? 0) + 1;
  const texts = (readBacks?.texts ?? []).filter(({ client }) => client === writer.client);
  const restarts = writer.restarts?.map(({ atMs }) => ({
    atMs: round(atMs),
    operation: samples.filter(({ dueMs }) => dueMs < atMs).length,
  }));
  return {
    name: writer.client,
    ...(writer.service !== undefined && { service: writer.service }),
    workload: writer.workload,
    stallSeconds: windows[0]?.stalls.find((stall) => stall.client === writer.client)?.seconds ?? null,
    operations: samples.length,
    acknowledged: writer.ledger.length,
    errors,
    ...(writer.healthyStatuses && { healthyStatuses: writer.healthyStatuses.toSorted((a, b) => a - b) }),
    ...readBacksOf(writer, texts),
    failing: failingStretches(samples),
    samples: {
      intervalMs: writer.intervalMs,
      dueMs: samples.map((sample) => round(sample.dueMs)),
      startMs: samples.map((sample) => round(sample.startMs)),
      endMs: samples.map((sample) => round(sample.endMs)),
      error: samples.map((sample) => sample.error),
    },
    ...(restarts && { restarts }),
  };
}

/** Returns an event that a client reported, or nothing if it did not happen. */
function clientEvent(
  atMs: number | null,
  node: string | null,
  kind: EventKind,
  text: string,
): TimelineEvent[] {
  if (atMs === null || node === null) return [];
  return [{ atMs: round(atMs), uncertaintyMs: 0, source: 'probe', node, kind, text }];
}

function writerEvents(data: readonly WriterData[], broken: string | null): TimelineEvent[] {
  return data.flatMap(({ client, samples, abandonedMs = null }) => [
    ...failingStretches(samples).flatMap(({ startMs, operations, error }) =>
      clientEvent(startMs, client, 'writes-fail', `${operations} writes fail with ${error}`),
    ),
    // In a run that broke, a silent writer may only have lost its connection to lab.
    ...(broken === null ? clientEvent(abandonedMs, client, 'write-hangs', 'the last write still hangs') : []),
  ]);
}

function lockEvents(lock: RunRecord['locks']): TimelineEvent[] {
  if (lock === null) return [];
  const { holder } = lock;
  return [
    ...clientEvent(lock.takenMs, holder, 'lock-taken', `${holder ?? ''} takes a file lock`),
    ...clientEvent(lock.lostMs, lock.contender, 'lock-lost', lock.reason),
    ...clientEvent(lock.releasedMs, holder, 'lock-released', `${holder ?? ''} releases its file lock`),
  ];
}
