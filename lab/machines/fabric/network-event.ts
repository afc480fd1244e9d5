import { z } from 'zod';
import { fenceActions } from './fencing.ts';

const name = z.string().min(1);
const count = z.number().int().nonnegative();
const addresses = z.array(z.ipv4()).readonly();

/** Which network events to report. Kinds that are omitted are not reported. */
export const filterSchema = z.strictObject({
  /** Every ARP packet (RFC 826); a gratuitous ARP announces that an address has moved. */
  arp: z.exactOptional(z.boolean()),
  /**
   * Reports when a different node starts to send from one of these IPv4 addresses (as IP source or ARP
   * sender), e.g. when the service address moves. The first event names the first node that is seen.
   */
  holderOf: z.exactOptional(addresses),
  /** Reports when ARP packets announce a different MAC address for one of these IPv4 addresses. */
  announcerOf: z.exactOptional(addresses),
  /**
   * Reports when a different node starts to send data from `tcpPort` at one of these IPv4 addresses, i.e.
   * when the server changes.
   */
  serverOf: z.exactOptional(addresses),
  /**
   * TCP segments to or from this port: those with SYN, FIN or RST, the first with payload in each direction
   * of a connection, retransmissions, and new data for a peer that has been silent for over a second.
   */
  tcpPort: z.exactOptional(z.number().int().min(1).max(65_535)),
  /** Servers that power each other off or on. */
  fencing: z.exactOptional(z.boolean()),
  /** Reports how late the switch's own timers fire: every ten seconds, and whenever a timer was very late. */
  pace: z.exactOptional(z.boolean()),
});
export type NetworkEventFilter = z.output<typeof filterSchema>;

/** The fields of the events which report a frame. `node` is its sender. */
const frame = { atMs: z.number(), network: name, node: name };

/** The fields of the events which report that an address has moved. */
const change = {
  ...frame,
  address: z.string(),
  /**
   * The node that had the address before (for `announcer`: the previous MAC address); null in the first event
   * for an address.
   */
  previous: z.string().nullable(),
};

export const networkEventSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('arp'),
    ...frame,
    operation: z.enum(['request', 'reply']),
    senderMac: z.string(),
    senderIp: z.string(),
    targetIp: z.string(),
    gratuitous: z.boolean(),
  }),
  z.strictObject({ kind: z.literal('holder'), ...change, mac: z.string() }),
  /** `mac` is the hardware address in the ARP packet. */
  z.strictObject({ kind: z.literal('announcer'), ...change, mac: z.string() }),
  z.strictObject({ kind: z.literal('server'), ...change }),
  z.strictObject({
    kind: z.literal('tcp'),
    ...frame,
    from: z.string(),
    to: z.string(),
    flags: z.array(z.enum(['SYN', 'ACK', 'FIN', 'RST'])),
    payloadBytes: count,
    /** True for the first segment with payload in this direction of the connection. */
    first: z.boolean(),
    /** True for a retransmission: all of its payload was sent before. */
    again: z.exactOptional(z.boolean()),
    /**
     * For how long the receiver has sent nothing. Set only if that is over a second, and this segment has new
     * payload.
     */
    silentMs: z.exactOptional(z.number().nonnegative()),
  }),
  z.strictObject({
    kind: z.literal('fencing'),
    atMs: z.number(),
    /** The server that asked. */
    node: name,
    target: name,
    action: z.enum(fenceActions),
    /** `done` is reported only after the host has confirmed the new power state. */
    outcome: z.enum(['asked', 'done', 'failed']),
    reason: z.exactOptional(z.string()),
  }),
  /**
   * Since the previous `pace` event, a timer with the period `everyMs` fired `wakes` times and was at most
   * `worstLateMs` late. Frames were delayed by the same amount.
   */
  z.strictObject({
    kind: z.literal('pace'),
    atMs: z.number(),
    everyMs: z.number().positive(),
    wakes: count,
    worstLateMs: z.number().nonnegative(),
  }),
  /**
   * `count` events were lost before this one. If `reason` is absent, they were dropped because lab read them
   * too slowly.
   */
  z.strictObject({ kind: z.literal('missed'), atMs: z.number(), count, reason: z.exactOptional(z.string()) }),
]);
export type NetworkEvent = z.output<typeof networkEventSchema>;
