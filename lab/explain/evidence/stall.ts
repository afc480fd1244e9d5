import type { ServiceFacts } from '../../results/cluster/cluster-facts.ts';
import { machineOf } from '../../results/clients/own-client.ts';
import type { RunRecord, Samples } from '../../results/record.ts';
import type { Period } from '../../results/events/timeline.ts';
import { before, between, type Pattern } from './events.ts';
import { runOf, type Run } from './run.ts';
import { servingAt } from './states.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/** A time in which a client got no write acknowledged. It is `open` if no write ended it. */
export interface ClientStall extends Period {
  client: string;
  open: boolean;
}

/** What a rule gets: one stall, and the whole run as far as it concerns the service of that client. */
export interface Stall extends ClientStall, Run {
  service: ServiceFacts | undefined;
  samples: Samples;
  /** The server that acknowledged the last write before the stall. */
  holder: string | undefined;
}

const noSamples: Samples = { intervalMs: 0, dueMs: [], startMs: [], endMs: [], error: [] };

/** The clocks of a server and a client may differ by this much. */
export const clockErrorMs = 100;

/** A real server may have gone on serving for this long after its last answer to lab. */
const lastAnswerMs = 2000;

export function stallOf(record: RunRecord, { client: writer, startMs, endMs, open }: ClientStall): Stall {
  const client = machineOf(writer);
  const service = record.cluster.services.find(({ clients }) => clients.includes(client));
  const run = runOf(record, service);
  const samples = record.clients.find(({ name }) => name === writer)?.samples ?? noSamples;
  const lastWriteMs = startMs - samples.intervalMs - clockErrorMs;
  const serving = servingAt(run, lastWriteMs);
  const [silence] = between(run, lastWriteMs - lastAnswerMs, lastWriteMs, { kind: 'contact-lost' });
  const candidates = serving.length === 0 && silence !== undefined ? servingAt(run, silence.atMs) : serving;
  const lastSender = before(run, startMs, { kind: 'service-holder' })?.node;
  const holder = candidates.length === 1 ? candidates[0] : lastSender;
  return { ...run, client, startMs, endMs, open, service, samples, holder };
}

/** Returns the events during a stall that match one of the patterns. */
export function during(stall: Stall, ...patterns: Pattern[]): TimelineEvent[] {
  return between(stall, stall.startMs, stall.endMs, ...patterns);
}

/** The action that stops the service comes up to this long before the first write that stalls. */
const stopsWithinMs = 2000;

/** Returns the events at the very beginning of a stall. */
export function atStart(stall: Stall, ...patterns: Pattern[]): TimelineEvent[] {
  const lastWriteMs = stall.startMs - stall.samples.intervalMs;
  return between(
    stall,
    lastWriteMs - stopsWithinMs,
    Math.min(stall.endMs, stall.startMs + 1000),
    ...patterns,
  );
}
