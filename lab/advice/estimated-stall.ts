import { isClientTimer, retriesBy } from '../results/clients/client-timers.ts';
import type { Phase, RunRecord, Window } from '../results/record.ts';
import { sum } from '../results/figures.ts';
import type { ShorterDetection } from '../software/shorter-detection.ts';
import { refusedSeconds } from '../software/nfs/timers.ts';

/** Returns the retry times of the client that stalled longest, in seconds since its stall began. */
export function retriesIn({ stalls, worst }: Window, events: RunRecord['events']): number[] {
  const stall = stalls.find(({ client }) => client === worst);
  if (stall === undefined) return [];
  return retriesBy(worst, events)
    .filter(({ atMs }) => atMs > stall.startMs && atMs <= stall.endMs)
    .map(({ atMs }) => (atMs - stall.startMs) / 1000)
    .sort((a, b) => a - b);
}

/** The estimate is averaged over this many failure times, spread evenly between two heartbeats. */
const sampleCount = 20;

/**
 * Estimates how much shorter a stall would be if the failure were detected sooner, on average over the
 * moments at which a server can fail. A client notices that the service is back only when it tries again. TCP
 * doubles the time between retries, so a service that is back sooner does not always help.
 */
export function savedByDetection(
  window: Window,
  detect: Phase,
  { leastSeconds, mostSeconds, currentMostSeconds }: ShorterDetection,
  events: RunRecord['events'],
): number {
  const stallSeconds = window.stallSeconds ?? 0;
  // Cap detection at the current timeout. If it took longer, the server kept sending heartbeats at first,
  // e.g. with a hung disk.
  const detectSeconds = Math.min(detect.seconds ?? 0, currentMostSeconds);
  const reconnect = window.phases.findLast(({ name }) => name === 'reconnect');
  const clientSeconds = reconnect?.seconds ?? 0;
  const retries = isClientTimer(reconnect) ? retriesIn(window, events) : [];
  const startMs = window.stalls.find(({ client }) => client === window.worst)?.startMs ?? window.startMs;
  // The stall began some time after the fault, when the next write was due.
  const faultToStallSeconds = Math.min(Math.max(0, startMs - window.startMs) / 1000, leastSeconds);
  const takeoverSeconds = stallSeconds - clientSeconds - detectSeconds;
  const addressIndex = window.phases.findIndex(({ name }) => name === 'address');
  const addressSeconds =
    addressIndex === -1
      ? takeoverSeconds
      : sum(window.phases.slice(0, addressIndex + 1).map(({ seconds }) => seconds ?? 0)) - detectSeconds;
  const stallFor = (detectedAt: number): number => {
    const serviceBackAt = detectedAt + takeoverSeconds;
    if (retries.length === 0) return serviceBackAt + clientSeconds;
    // Start at the first recorded retry after the address is up. The server refuses the client until the
    // service is back.
    let retryAt = retries.find((at) => at >= detectedAt + addressSeconds) ?? stallSeconds;
    while (retryAt < serviceBackAt) retryAt += refusedSeconds;
    return retryAt;
  };
  const stalls = Array.from({ length: sampleCount }, (_, i) => {
    const detectedAt =
      leastSeconds + ((i + 0.5) / sampleCount) * (mostSeconds - leastSeconds) - faultToStallSeconds;
    return Math.min(stallSeconds, stallFor(Math.min(detectedAt, detectSeconds)));
  });
  return stallSeconds - sum(stalls) / sampleCount;
}
