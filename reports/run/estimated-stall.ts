import { isClientTimer, retryKinds } from '../../lab/results/client-timers.ts';
import type { Phase, RunRecord, Window } from '../../lab/results/record.ts';
import type { Detection } from '../../lab/results/tuning.ts';
import { sum } from '../../lab/results/figures.ts';

/** Returns when a client tried to reach the service, in seconds since its stall began. */
export function retriesIn({ stalls, worst }: Window, events: RunRecord['events']): number[] {
  const stall = stalls.find(({ client }) => client === worst);
  if (stall === undefined) return [];
  return events
    .filter(
      ({ kind, node, atMs }) =>
        retryKinds.has(kind) && node === worst && atMs > stall.startMs && atMs <= stall.endMs,
    )
    .map(({ atMs }) => (atMs - stall.startMs) / 1000)
    .sort((a, b) => a - b);
}

/** The estimate is averaged over this many failure times, spread evenly between two heartbeats. */
const sampleCount = 20;
/** First delay of the kernel's RPC client after a connection was refused (net/sunrpc/xprtsock.c, XS_TCP_INIT_REEST_TO). */
const refusedSeconds = 3;

/**
 * Estimates how much shorter a stall would be if the failure were detected sooner, on average over the moments at which a server can
 * fail. A client notices that the service is back only when it tries again. TCP doubles the time between retries, so a service that
 * is back sooner does not always help.
 */
export function savedByDetection(
  window: Window,
  detect: Phase,
  { leastSeconds, mostSeconds, presentSeconds }: Detection,
  events: RunRecord['events'],
): number {
  const stallSeconds = window.stallSeconds ?? 0;
  // Time beyond the current timeout is not detection: the server was still answering, for example with a hanging disk.
  const detectSeconds = Math.min(detect.seconds ?? 0, presentSeconds);
  const reconnect = window.phases.findLast(({ name }) => name === 'reconnect');
  const clientSeconds = reconnect?.seconds ?? 0;
  const retries = isClientTimer(reconnect) ? retriesIn(window, events) : [];
  const startMs = window.stalls.find(({ client }) => client === window.worst)?.startMs ?? window.startMs;
  // The stall began some time after the fault, when the next write was due.
  const lateSeconds = Math.min(Math.max(0, startMs - window.startMs) / 1000, leastSeconds);
  const takeoverSeconds = stallSeconds - clientSeconds - detectSeconds;
  const address = window.phases.findIndex(({ name }) => name === 'address');
  const addressSeconds =
    address === -1
      ? takeoverSeconds
      : sum(window.phases.slice(0, address + 1).map(({ seconds }) => seconds ?? 0)) - detectSeconds;
  const stallFor = (detected: number): number => {
    const back = detected + takeoverSeconds;
    if (retries.length === 0) return back + clientSeconds;
    // Start at the first recorded retry after the address is up. The server refuses the client until the service is back.
    let tried = retries.find((at) => at >= detected + addressSeconds) ?? stallSeconds;
    while (tried < back) tried += refusedSeconds;
    return tried;
  };
  const stalls = Array.from({ length: sampleCount }, (_, i) => {
    const detected = leastSeconds + ((i + 0.5) / sampleCount) * (mostSeconds - leastSeconds) - lateSeconds;
    return Math.min(stallSeconds, stallFor(Math.min(detected, detectSeconds)));
  });
  return stallSeconds - sum(stalls) / sampleCount;
}
