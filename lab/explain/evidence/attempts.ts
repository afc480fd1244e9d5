import { retriesBy } from '../../results/clients/client-timers.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { during, type Stall } from './stall.ts';
import type { Span } from './states.ts';

/**
 * Returns true if an error is a server's answer rather than a timeout. A soft NFS mount returns EIO for a
 * timeout.
 */
export const isServerError = (error: string): boolean =>
  !/^E(?:TIMEDOUT|HOSTUNREACH|NETUNREACH|IO)$/.test(error);

export interface FailedWrite extends Span {
  error: string;
}

export function failedWritesIn({ samples, startMs, endMs }: Stall): FailedWrite[] {
  return samples.error.flatMap((error, n) => {
    const toMs = samples.endMs[n] ?? 0;
    return error !== null && toMs >= startMs && toMs <= endMs
      ? { error, fromMs: samples.startMs[n] ?? 0, toMs }
      : [];
  });
}

/** Returns the TCP segments with which the client tried to reach the service during its stall. */
export function retriesIn(stall: Stall): TimelineEvent[] {
  return retriesBy(stall.client, during(stall, { node: stall.client }));
}

/**
 * Returns when the client last tried in vain before a moment; -Infinity if it did not. EIO does not show that
 * anything was sent.
 */
export function lastFailedAttemptMs(stall: Stall, beforeMs: number): number {
  const writes = failedWritesIn(stall).filter(({ error }) => error !== 'EIO');
  const times = [...retriesIn(stall).map(({ atMs }) => atMs), ...writes.map(({ fromMs }) => fromMs)];
  return times.reduce((last, ms) => (ms < beforeMs ? Math.max(last, ms) : last), -Infinity);
}

/**
 * Returns true if another client of the same service had a write acknowledged in the half second before a
 * moment.
 */
export function othersWrite({ clients, client, service }: Stall, atMs: number): boolean {
  const others = clients.filter(({ name }) => name !== client && service?.clients.includes(name) !== false);
  return others.some(({ samples: { endMs, error } }) =>
    endMs.some((ms, n) => error[n] === null && ms > atMs - 500 && ms < atMs),
  );
}
