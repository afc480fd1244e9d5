import type { PhaseMarker } from '../../stack.ts';
import { eventsDuring, type TimelineEvent, type Period } from '../../results/timeline.ts';
import type { EventKind } from '../../results/event-kinds.ts';

/** ARP requests are answered within milliseconds, and repeated after a second. */
const answeredWithinMs = 1000;

/**
 * Adds the phase `arp` if a client kept sending to the MAC address of a server that no longer had the service address. This happens if
 * the address moves without an announcement, e.g. when one of two active servers gives it up. The phase ends when the client's own ARP
 * request is answered.
 * @param events the events of the whole run, in order, because the MAC address may have changed long before the stall
 */
export function withStaleArp(
  markers: readonly PhaseMarker[],
  stall: Period & { client: string },
  events: readonly TimelineEvent[],
): readonly PhaseMarker[] {
  const during = eventsDuring(events, stall);
  const moves = during.filter((event) => macChanged(event, events) && wasNotAnnounced(event, during));
  const learned = moves
    .flatMap((move) => learnedBy(stall.client, move, during) ?? [])
    .sort((a, b) => a.atMs - b.atMs)
    .at(-1);
  const first = moves[0];
  if (learned === undefined || first === undefined) return markers;
  const marker: PhaseMarker = {
    name: 'arp',
    matches: (event) => event === learned,
    governedBy: 'the ARP cache of the client: the new MAC address was not announced',
  };
  // Insert `arp` before the first phase that ended after the MAC address changed: that phase needed a correct ARP entry.
  const after = markers.findIndex((each) => {
    const seen = during.find((event) => each.matches(event, stall.client));
    return seen !== undefined && seen.atMs > first.atMs;
  });
  const place = after < 0 ? Math.max(0, markers.length - 1) : after;
  return markers.toSpliced(place, 0, marker);
}

/** Returns true if an ARP message has a different MAC address from the previous message. */
function macChanged({ kind, subject, mac, atMs }: TimelineEvent, events: readonly TimelineEvent[]): boolean {
  const before = events.findLast(
    (event) => event.kind === 'address-announcer' && event.subject === subject && event.atMs < atMs,
  );
  return kind === 'address-announcer' && before !== undefined && before.mac !== mac;
}

/** Returns true if the new MAC address was only in the answer to a request, and not announced. */
function wasNotAnnounced(event: TimelineEvent, events: readonly TimelineEvent[]): boolean {
  return (
    shortlyBefore(event, 'address-asked', events).length > 0 &&
    shortlyBefore(event, 'address-announced', events).every(({ node }) => node !== event.node)
  );
}

/** Returns when a client learned the new MAC address: at the ARP reply (`move`) if it had asked, else at its next request. */
function learnedBy(
  client: string,
  move: TimelineEvent,
  events: readonly TimelineEvent[],
): TimelineEvent | undefined {
  const asked = shortlyBefore(move, 'address-asked', events).some(({ node }) => node === client);
  if (asked) return move;
  return events.find(
    ({ kind, node, subject, atMs }) =>
      kind === 'address-asked' && node === client && subject === move.subject && atMs > move.atMs,
  );
}

/** Returns the events of a kind about the same address, up to a second earlier. */
function shortlyBefore(
  { subject, atMs }: TimelineEvent,
  kind: EventKind,
  events: readonly TimelineEvent[],
): readonly TimelineEvent[] {
  const recent = eventsDuring(events, { startMs: atMs - answeredWithinMs, endMs: atMs });
  return recent.filter((event) => event.kind === kind && event.subject === subject);
}
