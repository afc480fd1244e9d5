import type { Stall } from '../results/clients/stall.ts';
import { eventsDuring, type TimelineEvent } from '../results/events/timeline.ts';
import { retriesBy } from '../results/clients/client-timers.ts';

/** TCP segments that follow each other within this time belong to the same retry. */
const sameRetryMs = 100;
/** Shorter stalls are skipped: they need no explanation. */
const shortestStallMs = 1000;
/** The maximum number of retries that are listed with their times. Earlier retries are only counted. */
const maxListed = 12;

/**
 * Summarises the retries of a client during a stall as one event; undefined if there were none. The event
 * gets the time of the first retry after the service was back, or else of the last retry.
 * @param serviceBackMs when the service was back, if known
 */
export function retriesOf(
  client: string,
  stall: Stall,
  serviceBackMs: number | null,
  events: readonly TimelineEvent[],
): TimelineEvent | undefined {
  if (stall.endMs - stall.startMs < shortestStallMs) return undefined;
  const seen = eventsDuring(retriesBy(client, events), stall)
    .filter(({ atMs }) => atMs > stall.startMs)
    .sort((a, b) => a.atMs - b.atMs);
  const retries = seen.filter((event, i) => event.atMs - (seen[i - 1]?.atMs ?? -Infinity) > sameRetryMs);
  const last = retries.at(-1);
  if (last === undefined) return undefined;
  const afterMs = retries.map((event) => event.atMs - stall.startMs);
  const firstAfterRecovery =
    serviceBackMs === null || serviceBackMs <= stall.startMs
      ? undefined
      : retries.find((event) => event.atMs >= serviceBackMs);
  const reportedRetry = firstAfterRecovery ?? last;
  const wasAnswered = events.some(
    ({ kind, subject, atMs }) =>
      kind === 'first-reply' &&
      subject === client &&
      atMs > (serviceBackMs ?? 0) &&
      atMs < reportedRetry.atMs - 1000,
  );
  const before = retries[retries.indexOf(reportedRetry) - 1]?.atMs ?? stall.startMs;
  return {
    atMs: reportedRetry.atMs,
    uncertaintyMs: reportedRetry.uncertaintyMs,
    source: reportedRetry.source,
    node: client,
    kind: 'client-tries',
    text:
      `${client} retried ${listTimes(afterMs)} s into its stall${describePauses(afterMs)}` +
      // Say when the service was back only if that explains the rest of the stall: the client's next retry
      // ended the stall, and the server had not already answered this client.
      (firstAfterRecovery !== last || wasAnswered || serviceBackMs === null
        ? ''
        : `; the service was back after ${seconds(serviceBackMs - stall.startMs)} s, and the next retry came ${seconds(firstAfterRecovery.atMs - serviceBackMs)} s later, ` +
          `${seconds(firstAfterRecovery.atMs - before)} s after ${before === stall.startMs ? 'the stall began' : 'the previous one'}`),
  };
}

function listTimes(afterMs: readonly number[]): string {
  const listed = afterMs.slice(-maxListed).map(seconds);
  const more =
    afterMs.length > maxListed ? `${afterMs.length} times; the last ${maxListed} retries came ` : '';
  return listed.length < 2
    ? listed.join('')
    : `${more}${listed.slice(0, -1).join(', ')} and ${listed.at(-1) ?? ''}`;
}

/** Describes the pauses between retries if they double, or are all the same. */
function describePauses(afterMs: readonly number[]): string {
  const pauses = afterMs.slice(1).map((ms, i) => ms - (afterMs[i] ?? 0));
  if (pauses.length < 2) return '';
  const ratios = pauses.slice(1).map((ms, i) => ms / (pauses[i] ?? ms));
  const median = [...pauses].sort((a, b) => a - b)[Math.floor(pauses.length / 2)] ?? 0;
  const end = ratios.findIndex((ratio) => ratio < 1.6 || ratio > 2.5);
  const doubling = end < 0 ? ratios.length : end;
  if (doubling === ratios.length) return ', each pause about twice as long as the previous one';
  if (doubling >= 2) return `, with pauses that first doubled, up to ${seconds(pauses[doubling] ?? 0)} s`;
  return pauses.every((ms) => Math.abs(ms - median) < 0.15 * median) ? `, every ${seconds(median)} s` : '';
}

function seconds(ms: number): string {
  return (ms / 1000).toFixed(1);
}
