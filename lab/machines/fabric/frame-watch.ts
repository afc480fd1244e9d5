import type { NetworkEvent, NetworkEventFilter } from './network-event.ts';
import { etherType, ipv4Source, macText, payloadOf, readArp, readTcp } from './frame.ts';
import { ipv4Number, ipv4Text } from '../../util/ipv4.ts';

/**
 * Once the peer has been silent this long, every TCP segment with data is reported, as a sign that its sender
 * waits for an answer.
 */
const silenceMs = 1000;

/** How many directions of TCP connections (two for each connection) to remember; the oldest are dropped. */
const maxDirections = 65_536;

const ethernetSourceOffset = 6;
const arpSenderMacOffset = 8;

/**
 * Examines a frame that a node sent to a network, and reports its content. The frame is the bytes [start,
 * end) of `chunk`.
 */
export type FrameWatch = (
  node: string,
  network: string,
  chunk: Buffer,
  start: number,
  end: number,
  atMs: number,
) => void;

/** Reports the frames of one network that match the filter. */
export function frameWatch(
  filter: NetworkEventFilter,
  report: (networkEvent: NetworkEvent) => void,
): FrameWatch {
  const { tcpPort } = filter;
  // Holder: the node that last sent any frame from an address.
  const holderChange = changeWatch(filter.holderOf);
  // Announcer: the MAC address that last sent ARP for an address.
  const announcerChange = changeWatch(filter.announcerOf);
  // Server: the node that last sent data from the port `tcpPort` of an address.
  const serverChange = changeWatch(filter.serverOf);
  const reportTcp = tcpPort === undefined ? undefined : tcpWatch(tcpPort, report);
  return (node, network, chunk, start, end, atMs) => {
    const payload = payloadOf(chunk, start, end);
    if (payload === undefined) return;
    const { type, at: payloadAt } = payload;
    const noteHolder = (source: number, macAt: number): void => {
      const previous = holderChange?.(source, node, atMs);
      if (previous === undefined) return;
      const mac = macText(chunk, macAt);
      report({ kind: 'holder', atMs, network, address: ipv4Text(source), node, mac, previous });
    };
    if (type === etherType.arp) {
      const arp = readArp(chunk, payloadAt, end);
      if (arp === undefined) return;
      const { operation, senderMac, senderIp, targetIp } = arp;
      if (filter.arp === true)
        report({
          kind: 'arp',
          atMs,
          network,
          node,
          operation,
          senderMac,
          senderIp: ipv4Text(senderIp),
          targetIp: ipv4Text(targetIp),
          gratuitous: senderIp === targetIp,
        });
      const previous = announcerChange?.(senderIp, senderMac, atMs);
      if (previous !== undefined) {
        const address = ipv4Text(senderIp);
        report({ kind: 'announcer', atMs, network, address, node, mac: senderMac, previous });
      }
      noteHolder(senderIp, payloadAt + arpSenderMacOffset);
    } else if (type === etherType.ipv4) {
      const source = ipv4Source(chunk, payloadAt, end);
      if (source === undefined) return;
      noteHolder(source, start + ethernetSourceOffset);
      if (serverChange !== undefined && sendsData(chunk, payloadAt, end, tcpPort)) {
        const previous = serverChange(source, node, atMs);
        if (previous !== undefined)
          report({ kind: 'server', atMs, network, address: ipv4Text(source), node, previous });
      }
      reportTcp?.(node, network, chunk, payloadAt, end, atMs);
    }
  };
}

/**
 * Records that `who`, a node or MAC address, uses an IP address. If someone else used it last, returns that
 * user, or null for the first user. Returns undefined if nothing changed, if the address is not watched, or
 * if the frame arrived out of order.
 */
type ChangeWatch = (address: number, who: string, atMs: number) => string | null | undefined;

function changeWatch(addresses: readonly string[] = []): ChangeWatch | undefined {
  if (addresses.length === 0) return undefined;
  const seen = new Map<number, { who: string | null; lastMs: number }>(
    addresses.map((address) => [ipv4Number(address), { who: null, lastMs: -Infinity }]),
  );
  return (address, who, atMs) => {
    const last = seen.get(address);
    if (last === undefined || atMs < last.lastMs) return undefined;
    last.lastMs = atMs;
    const previous = last.who;
    if (previous === who) return undefined;
    last.who = who;
    return previous;
  };
}

/** True for a segment with payload that comes from this port. */
function sendsData(chunk: Buffer, ipHeaderAt: number, end: number, port: number | undefined): boolean {
  if (port === undefined) return false;
  const segment = readTcp(chunk, ipHeaderAt, end, port);
  return segment !== undefined && segment.payloadBytes > 0 && segment.from.endsWith(`:${port}`);
}

/**
 * Reports the TCP segments that the filter `tcpPort` selects. For this watch, `start` is the offset of the IP
 * header.
 */
function tcpWatch(tcpPort: number, report: (networkEvent: NetworkEvent) => void): FrameWatch {
  /** By direction: the sequence number after the last byte that was sent. */
  const sequenceEnds = new Map<string, number>();
  const lastSentMsByDirection = new Map<string, number>();
  return (node, network, chunk, ipHeaderAt, end, atMs) => {
    const read = readTcp(chunk, ipHeaderAt, end, tcpPort);
    if (read === undefined) return;
    const { sequence, ...tcp } = read;
    const direction = `${tcp.from}>${tcp.to}`;
    if (tcp.flags.includes('SYN')) sequenceEnds.delete(direction);
    const silentMs = atMs - (lastSentMsByDirection.get(`${tcp.to}>${tcp.from}`) ?? atMs);
    remember(lastSentMsByDirection, direction, atMs);
    const hasPayload = tcp.payloadBytes > 0;
    const sentUpTo = sequenceEnds.get(direction);
    const upTo = (sequence + tcp.payloadBytes) >>> 0;
    const isFirstData = hasPayload && sentUpTo === undefined;
    // Sequence numbers wrap around at 2^32 (RFC 9293, 3.4).
    const isRetransmission = hasPayload && sentUpTo !== undefined && ((upTo - sentUpTo) | 0) <= 0;
    if (hasPayload && !isRetransmission) remember(sequenceEnds, direction, upTo);
    const hasControlFlag = tcp.flags.some((flag) => flag !== 'ACK');
    const isPeerSilent = hasPayload && !isRetransmission && silentMs > silenceMs;
    if (isFirstData || hasControlFlag || isRetransmission || isPeerSilent)
      report({
        kind: 'tcp',
        atMs,
        network,
        node,
        ...tcp,
        first: isFirstData,
        ...(isRetransmission ? { again: true } : {}),
        ...(isPeerSilent ? { silentMs } : {}),
      });
  };
}

function remember(values: Map<string, number>, direction: string, value: number): void {
  const oldest =
    values.size < maxDirections || values.has(direction) ? undefined : values.keys().next().value;
  if (oldest !== undefined) values.delete(oldest);
  values.set(direction, value);
}
