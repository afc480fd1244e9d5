import { z } from 'zod';
import { fenceActions } from './fencing.ts';

const name = z.string().min(1);
const count = z.number().int().nonnegative();
const addresses = z.array(z.ipv4()).readonly();

/** Which network events to report. Absent kinds are not reported. */
export const filterSchema = z.strictObject({
  /** Every ARP packet (RFC 826); gratuitous ones are how an address moves. */
  arp: z.exactOptional(z.boolean()),
  /**
   * Changes of the node that sends with this IPv4 source address (IP or ARP sender), that is, who holds the service address.
   * The first network event names the first holder seen.
   */
  holderOf: z.exactOptional(addresses),
  /** Changes of the MAC address that ARP packets give for this IPv4 address, as their sender. */
  announcerOf: z.exactOptional(addresses),
  /** Changes of the node that sends data from `tcpPort` of this IPv4 address, that is, who serves. */
  serverOf: z.exactOptional(addresses),
  /**
   * TCP segments to or from this port: those with SYN, FIN or RST, the first with payload in each direction of a connection,
   * retransmissions, and those with payload after more than a second without an answer.
   */
  tcpPort: z.exactOptional(z.number().int().min(1).max(65_535)),
  /** Servers that power each other off or on. */
  fencing: z.exactOptional(z.boolean()),
  /** How late the switch itself is: every ten seconds, and whenever one of its timers was late. */
  pace: z.exactOptional(z.boolean()),
});
export type NetworkEventFilter = z.output<typeof filterSchema>;

/** A change of the node behind an address. */
const change = {
  atMs: z.number(),
  network: name,
  address: z.string(),
  /** The node that sent the frame. */
  node: name,
  previous: z.string().nullable(),
};

export const networkEventSchema = z.discriminatedUnion('kind', [
  z.strictObject({
    kind: z.literal('arp'),
    atMs: z.number(),
    network: name,
    node: name,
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
    atMs: z.number(),
    network: name,
    /** The node that sent the segment. */
    node: name,
    from: z.string(),
    to: z.string(),
    flags: z.array(z.enum(['SYN', 'ACK', 'FIN', 'RST'])),
    payloadBytes: count,
    first: z.boolean(),
    /** True for a retransmission: all of its payload was sent before. */
    again: z.exactOptional(z.boolean()),
    /** Set on new payload after more than a second without an answer: the length of that silence. */
    silentMs: z.exactOptional(z.number().nonnegative()),
  }),
  z.strictObject({
    kind: z.literal('fencing'),
    atMs: z.number(),
    /** The server that asked. */
    node: name,
    target: name,
    action: z.enum(fenceActions),
    /** `done` is reported only once it is proven. */
    outcome: z.enum(['asked', 'done', 'failed']),
    reason: z.exactOptional(z.string()),
  }),
  /**
   * Since the last one of these, the switch woke this often (ideally every `everyMs`), at worst this late. Frames were delayed as
   * much.
   */
  z.strictObject({
    kind: z.literal('pace'),
    atMs: z.number(),
    everyMs: z.number().positive(),
    wakes: count,
    worstLateMs: z.number().nonnegative(),
  }),
  /** This many network events before this one are missing. Without a `reason`, the observer read too slowly. */
  z.strictObject({ kind: z.literal('missed'), atMs: z.number(), count, reason: z.exactOptional(z.string()) }),
]);
export type NetworkEvent = z.output<typeof networkEventSchema>;
