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

/** The estimate covers this many failure times, spread evenly between two heartbeats. */
const momentCount = 20;
/** The work of a takeover, such as a mount, varies by these factors from one run to the next. */
const paces = [0.7, 1, 1.3];

/**
 * Returns the stalls that are possible if the failure is detected sooner. A client notices that the service is
 * back only when it tries again, and TCP doubles the time between retries. So the same setting can halve the
 * stall in one run, and gain nothing in the next.
 */
export function stallsWithDetection(
  window: Window,
  detect: Phase,
  { leastSeconds, mostSeconds, currentMostSeconds }: ShorterDetection,
  events: RunRecord['events'],
): number[] {
  const stallSeconds = window.stallSeconds ?? 0;
  // Cap detection at the current timeout. If it took longer, the server kept sending heartbeats at first,
  // e.g. with a hung disk.
  const detectSeconds = Math.min(detect.seconds ?? 0, currentMostSeconds);
  const startMs = window.stalls.find(({ client }) => client === window.worst)?.startMs ?? window.startMs;
  // The stall began some time after the fault, when the next write was due.
  const faultToStallSeconds = Math.min(Math.max(0, startMs - window.startMs) / 1000, leastSeconds);
  const detections = Array.from({ length: momentCount }, (_, i) => {
    const afterFault = leastSeconds + ((i + 0.5) / momentCount) * (mostSeconds - leastSeconds);
    return Math.min(afterFault - faultToStallSeconds, detectSeconds);
  });
  const reconnect = window.phases.findLast(({ name }) => name === 'reconnect');
  // portblock wakes the client when it opens the port, so that the client does not wait for its next retry.
  const wasWoken = window.phases.some(({ name }) => name === 'unblock') && (reconnect?.seconds ?? 0) < 1;
  const retries = isClientTimer(reconnect) && !wasWoken ? retriesIn(window, events) : [];
  if (retries.length === 0) return detections.map((detectedAt) => stallSeconds - detectSeconds + detectedAt);

  const takeoverSeconds = stallSeconds - (reconnect?.seconds ?? 0) - detectSeconds;
  const addressIndex = window.phases.findIndex(({ name }) => name === 'address');
  const addressSeconds =
    addressIndex === -1
      ? takeoverSeconds
      : sum(window.phases.slice(0, addressIndex + 1).map(({ seconds }) => seconds ?? 0)) - detectSeconds;
  const stallFor = (detectedAt: number, pace: number): number => {
    // Start at the first recorded retry after the address is up. The server refuses the client until the
    // service is back.
    let retryAt = retries.find((at) => at >= detectedAt + pace * addressSeconds) ?? stallSeconds;
    while (retryAt < detectedAt + pace * takeoverSeconds) retryAt += refusedSeconds;
    return Math.min(stallSeconds, retryAt);
  };
  return detections.flatMap((detectedAt) => paces.map((pace) => stallFor(detectedAt, pace)));
}

/**
 * Returns the shortest and the longest stall of a client that repeats its request after `timeoSeconds`. TCP then
 * sends that request again and again, and its next pause can be as long as the outage so far.
 */
export function stallsWithTimeo(window: Window, reconnect: Phase, timeoSeconds: number): number[] {
  const stallSeconds = window.stallSeconds ?? 0;
  const serviceBackAt = stallSeconds - (reconnect.seconds ?? 0);
  const shortest = Math.max(serviceBackAt, timeoSeconds);
  const longest = Math.max(2 * serviceBackAt, shortest + refusedSeconds);
  return [shortest, longest].map((seconds) => Math.min(stallSeconds, seconds));
}
