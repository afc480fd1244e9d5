import type { Phase } from '../record.ts';
import type { TimelineEvent } from '../events/timeline.ts';

/**
 * Returns true if the phase was ended by one of the client's own timers, rather than by the return of the
 * service.
 */
export const isClientTimer = ({ timer }: Partial<Phase> = {}): boolean =>
  timer === 'retry' || timer === 'timeo';

/** Events that show a client trying to reach the service. */
export const retryKinds = new Set(['retransmission', 'request-unanswered', 'connection-attempt']);

/**
 * Returns the retries of a client. They include each FIN that it sends again, because the server has not
 * acknowledged it.
 */
export function retriesBy(client: string | null, events: readonly TimelineEvent[]): TimelineEvent[] {
  const closingPorts = new Set<string | undefined>();
  return events.filter(({ kind, node, text }) => {
    const [addressAndPort] = text.split(' -> ');
    const isRepeatedFin = kind === 'connection-closed' && closingPorts.has(addressAndPort);
    if (kind === 'connection-closed') closingPorts.add(addressAndPort);
    if (kind === 'connection-attempt') closingPorts.delete(addressAndPort);
    return node === client && (retryKinds.has(kind) || isRepeatedFin);
  });
}
