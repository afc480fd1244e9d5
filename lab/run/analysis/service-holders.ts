import { holderOf, type HoldingPeriod } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/** Gaps in the frames of a holder that are shorter than this do not end its holding period. */
const mergeMs = 5000;

/** For each kind of network event: what the sending node must be holding. */
const networkEvents: Readonly<Record<string, HoldingPeriod['of']>> = {
  'address-holder': 'address',
  'address-announcer': 'announcement',
  'service-holder': 'service',
};

/** Events from the nodes themselves: the kind that begins a holding period, and the kind that ends it. */
const reports: Readonly<Record<string, { ends: string; of: HoldingPeriod['of'] }>> = {
  promoted: { ends: 'demoted', of: 'replica' },
  'address-added': { ends: 'address-removed', of: 'address' },
};

/**
 * Returns the periods in which each node held the service, as seen in four ways.
 *
 * `address`, `announcement` and `service` come from frames: which node sends from a service address, which
 * MAC address ARP gives for it, and which node sends data from the port of the service. The observer reports
 * only changes, so each event begins a holding period and ends the previous one.
 * - A holder that returns within `mergeMs` is assumed to have held on in between, so its holding period
 *   overlaps the other's. This does not apply if its own kernel reports that it gave up the address.
 * - A holder that was seen only briefly during another holding period is assumed to have held on for
 *   `mergeMs`.
 * - A node that holds the address but sends nothing is not seen. Events from its kernel, if there are any,
 *   take precedence.
 *
 * `replica` comes from the `promoted` and `demoted` events of the nodes.
 *
 * Every holding period ends when its node is lost, is fenced or resets itself.
 * @param endMs end of the run, which ends the remaining holding periods
 */
export function holdingPeriodsOf(events: readonly TimelineEvent[], endMs: number): HoldingPeriod[] {
  const inOrder = [...events].sort((a, b) => a.atMs - b.atMs);
  const losses = inOrder.flatMap((event) =>
    ['node-lost', 'fenced', 'reset-itself', 'contact-lost'].includes(event.kind) &&
    event.subject !== undefined
      ? [{ node: event.subject, atMs: event.atMs }]
      : [],
  );
  const reported = Object.entries(reports).flatMap(([begins, { ends, of }]) =>
    bySubject(inOrder, [begins, ends]).flatMap((changes) =>
      reportedPeriods(of, begins, changes, losses, endMs).map((period) =>
        untilSeenDemoted(period, losses, inOrder),
      ),
    ),
  );
  const seenOnWire = Object.entries(networkEvents).flatMap(([kind, of]) =>
    bySubject(inOrder, [kind]).flatMap((seen) =>
      observedPeriods(of, seen, [...losses, ...removalsOf(seen[0]?.subject, inOrder)], endMs),
    ),
  );
  const isUnreported = ({ of, subject }: HoldingPeriod): boolean =>
    !reported.some((own) => own.of === of && own.subject === subject);
  return [...reported, ...seenOnWire.filter(isUnreported)].sort((a, b) => a.fromMs - b.fromMs);
}

/** Adds the uncertainties of the events that begin and end a holding period. */
export function withUncertainty(period: HoldingPeriod, events: readonly TimelineEvent[]): HoldingPeriod {
  const at = (ms: number): number =>
    Math.max(0, ...events.filter(({ atMs }) => atMs === ms).map(({ uncertaintyMs }) => uncertaintyMs));
  return { ...period, uncertaintyMs: { from: at(period.fromMs), to: at(period.toMs) } };
}

/** A time at which a node stopped holding the service. */
interface Loss {
  node: string;
  atMs: number;
}

/** Returns when nodes removed an address, which ends their holding periods for it. */
function removalsOf(address: string | undefined, events: readonly TimelineEvent[]): Loss[] {
  return events.flatMap(({ kind, subject, node, atMs }) =>
    kind === 'address-removed' && subject === address && node !== undefined ? [{ node, atMs }] : [],
  );
}

type NodeEvent = TimelineEvent & { node: string };

function bySubject(events: readonly TimelineEvent[], kinds: readonly string[]): NodeEvent[][] {
  const matching = events.filter(
    (each): each is NodeEvent => each.node !== undefined && kinds.includes(each.kind),
  );
  const subjects = new Set(matching.map(({ subject = '' }) => subject));
  return [...subjects].map((each) => matching.filter(({ subject = '' }) => subject === each));
}

function observedPeriods(
  of: HoldingPeriod['of'],
  seen: readonly NodeEvent[],
  losses: readonly Loss[],
  endMs: number,
): HoldingPeriod[] {
  const merged: HoldingPeriod[] = [];
  seen.forEach((networkEvent, i) => {
    const { node, mac, atMs: fromMs } = networkEvent;
    const holder = holderOf(networkEvent);
    const next = seen.slice(i + 1).find((other) => holderOf(other) !== holder);
    const toMs = untilLost(node, fromMs, next?.atMs ?? endMs, losses);
    const before = merged.findLast((period) => holderOf(period) === holder);
    const lostSince = losses.some(
      (loss) => loss.node === node && before !== undefined && loss.atMs >= before.toMs && loss.atMs <= fromMs,
    );
    if (before !== undefined && !lostSince && fromMs - before.toMs < mergeMs) {
      before.toMs = Math.max(before.toMs, toMs);
    } else {
      merged.push({ of, node, ...(mac !== undefined && { mac }), ...subjectOf(networkEvent), fromMs, toMs });
    }
  });
  return merged.map((period) => {
    const enclosing = merged.find(
      (other) =>
        holderOf(other) !== holderOf(period) && other.fromMs < period.fromMs && other.toMs > period.toMs,
    );
    if (enclosing === undefined) return period;
    const heldMs = Math.min(period.toMs + mergeMs, enclosing.toMs);
    return { ...period, toMs: untilLost(period.node, period.fromMs, heldMs, losses) };
  });
}

function reportedPeriods(
  of: HoldingPeriod['of'],
  begins: string,
  changes: readonly NodeEvent[],
  losses: readonly Loss[],
  endMs: number,
): HoldingPeriod[] {
  const periods: HoldingPeriod[] = [];
  for (const node of new Set(changes.map((change) => change.node))) {
    let heldUntilMs = -Infinity;
    const own = changes.filter((change) => change.node === node);
    own.forEach((change, i) => {
      if (change.kind !== begins || change.atMs < heldUntilMs) return;
      const ending = own.slice(i + 1).find((other) => other.kind !== begins);
      const toMs = untilLost(node, change.atMs, ending?.atMs ?? endMs, losses);
      heldUntilMs = toMs;
      periods.push({ of, node, ...subjectOf(change), fromMs: change.atMs, toMs });
    });
  }
  return periods;
}

/**
 * A server that shuts down may stop reporting before it demotes its replica. Its period would then last until it is
 * lost, so the last word of its peer counts. DRBD 8.4 has only one peer, and calls it so.
 */
function untilSeenDemoted(
  period: HoldingPeriod,
  losses: readonly Loss[],
  events: readonly TimelineEvent[],
): HoldingPeriod {
  const { of, node, subject, fromMs, toMs } = period;
  if (of !== 'replica' || !losses.some((loss) => loss.node === node && loss.atMs === toMs)) return period;
  const last = events
    .filter(
      (event) => event.node !== node && event.subject === subject && event.atMs > fromMs && event.atMs < toMs,
    )
    .findLast(({ text }) => / conn-name:peer .*\brole:(?:Primary|Secondary)/.test(text));
  return last?.text.includes('role:Secondary') === true ? { ...period, toMs: last.atMs } : period;
}

function untilLost(node: string, fromMs: number, toMs: number, losses: readonly Loss[]): number {
  const loss = losses.find((each) => each.node === node && each.atMs >= fromMs);
  return loss === undefined ? toMs : Math.min(toMs, loss.atMs);
}

function subjectOf(event: TimelineEvent): { subject?: string } {
  return event.subject === undefined ? {} : { subject: event.subject };
}
