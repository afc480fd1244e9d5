import { shellQuote } from '../util/programs/shell-quote.ts';
import type { Monitor, MonitorEvent } from '../stack.ts';
import type { EventKind } from '../results/events/event-kinds.ts';

/**
 * Reports when a server gets or loses an address of the service, even if it never sends a frame from that
 * address. Needs iproute2 3.14, the first version whose `ip monitor` prints the time.
 */
export function addressWatch(node: string, addresses: readonly string[]): Monitor {
  const printCurrent = addresses
    .map(
      (address) =>
        `ip -o address show to ${shellQuote(address)} | grep . || echo ${shellQuote(`lacks ${address}`)}`,
    )
    .join('; ');
  return {
    node,
    command:
      'TZ=UTC0 stdbuf -oL ip -o -ts monitor address </dev/null & ' +
      `monitor=$!; ${printCurrent}; cat >/dev/null; kill $monitor 2>/dev/null; exit 0`,
    parse: (line) => parseAddressLine(line, addresses),
  };
}

/**
 * For a service without data: reports the server that has the service address as primary, as if the address
 * were a replica.
 */
export function addressAsReplica(node: string, address: string): Monitor {
  return {
    ...addressWatch(node, [address]),
    parse: (line) => {
      const event = parseAddressLine(line, [address]);
      const [kind, has] = event?.kind === 'address-added' ? ['promoted', 'has'] : ['demoted', 'lacks'];
      return event && { ...event, kind, text: `${node} ${has} the service` };
    },
  };
}

/**
 * Reads a line of `ip -o address` or `ip -o -ts monitor address`. Returns undefined if it is about another
 * address.
 */
export function parseAddressLine(
  line: string,
  addresses: readonly string[],
): MonitorEvent<EventKind> | undefined {
  const [, stamp, deleted, device = '', found] =
    /^(?:\[([\d-]+T[\d:.]+)\] )?(Deleted )?\d+: (\S+) +inet (\d+\.\d+\.\d+\.\d+)/.exec(line) ?? [];
  const lacking = /^lacks (\S+)$/.exec(line)?.[1];
  const subject = found ?? lacking;
  if (subject === undefined || !addresses.includes(subject)) return undefined;
  const has = deleted === undefined && lacking === undefined;
  return {
    source: 'kernel',
    kind: has ? 'address-added' : 'address-removed',
    subject,
    text: has ? `${subject} is on ${device}` : `${subject} is not configured`,
    ...(stamp === undefined ? {} : { guestMs: Date.parse(`${stamp.slice(0, 23)}Z`) }),
  };
}
