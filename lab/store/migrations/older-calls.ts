import { callIntervalMs } from '../../results/clients/call-interval.ts';
import { ownClientName } from '../../results/clients/own-client.ts';
import { operationsOf } from '../../results/clients/recovery.ts';
import type { OlderRecord } from './older-record.ts';

/**
 * In version 18, the interval of the user's own client came from its first three calls. If they were slow, that
 * hid a part of each stall.
 */
export function withUsualCalls(record: OlderRecord): OlderRecord {
  const clients = record.clients.map((client) => {
    const calls = record.applications?.find((each) => ownClientName(each.client) === client.name)?.samples;
    if (calls === undefined) return client;
    const durationsMs = operationsOf(calls)
      .filter(({ error }) => error === null)
      .map(({ startMs, endMs }) => endMs - startMs);
    const intervalMs = Math.min(client.samples.intervalMs, callIntervalMs(calls.intervalMs, durationsMs));
    return { ...client, samples: { ...client.samples, intervalMs } };
  });
  return { ...record, clients };
}
