import type { NetworkEvent } from '../../machines/fabric/network-event.ts';
import type { Lab } from '../../provider.ts';
import { clientsOf, addressOf } from '../../machines/topology.ts';
import type { Journal } from './journal.ts';
import type { EventKind } from '../../results/events/event-kinds.ts';
import { inSeconds } from '../../results/figures.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/** Within this time, identical segments count as one. */
const repeatedWithinMs = 1000;
/** An event without a timestamp is dated by its arrival on the host, with this uncertainty. */
export const arrivalUncertaintyMs = 50;

/** Returns a function that records frames as events. @param addresses the service addresses */
export function networkEventRecorder(
  lab: Lab,
  journal: Journal,
  addresses: readonly string[],
): (seen: NetworkEvent) => void {
  const source = lab.network.observer === 'fabric' ? 'fabric' : 'capture';
  const nodeAt = nodesByAddress(lab);
  const isRepeated = repeatDetector();
  return (seen) => {
    if (seen.kind === 'tcp' && seen.again !== true && seen.silentMs === undefined && isRepeated(seen)) return;
    const event = eventOfFrame(seen, addresses, nodeAt);
    if (event !== undefined) journal.note({ source, ...event }, seen.atMs, networkEventUncertaintyMs(lab));
  };
}

/**
 * Returns 0 for the fabric, which uses the host's clock. For captures, returns the largest clock uncertainty
 * of any client.
 */
function networkEventUncertaintyMs(lab: Lab): number {
  if (lab.network.observer === 'fabric') return 0;
  const known = clientsOf(lab.topology).map(
    ({ name }) => lab.machine(name).wallClock.uncertaintyMs ?? arrivalUncertaintyMs,
  );
  return Math.max(...known);
}

function nodesByAddress({ topology }: Lab): ReadonlyMap<string, string> {
  return new Map(
    topology.nodes.flatMap(({ name, nics }) =>
      nics.flatMap(({ address, sendsFrom = address }) =>
        sendsFrom === undefined ? [] : [[addressOf(sendsFrom), name] as const],
      ),
    ),
  );
}

/**
 * Returns a function that recognises repeated segments. Clients of a web server open a connection for every
 * request, so only the first of a series of identical segments is recorded; a pause starts a new series.
 */
function repeatDetector(): (seen: Extract<NetworkEvent, { kind: 'tcp' }>) => boolean {
  const seenMs = new Map<string, number>();
  return ({ node, from, to, flags, payloadBytes, atMs }) => {
    const key = [node, hostOf(from), hostOf(to), ...flags, String(payloadBytes > 0)].join(' ');
    const before = seenMs.get(key) ?? -Infinity;
    seenMs.set(key, atMs);
    return atMs - before < repeatedWithinMs;
  };
}

/** 192.168.33.20:80 -> 192.168.33.20 */
function hostOf(end: string): string {
  return end.slice(0, end.lastIndexOf(':'));
}

/** Returns the event for a frame, or undefined if the frame is of no interest. */
function eventOfFrame(
  seen: NetworkEvent,
  addresses: readonly string[],
  nodeAt: ReadonlyMap<string, string>,
): Omit<TimelineEvent, 'atMs' | 'uncertaintyMs' | 'source'> | undefined {
  if (seen.kind === 'pace') return undefined;
  if (seen.kind === 'missed') {
    const text = seen.reason ?? `${seen.count} frames were not recorded, because there were too many`;
    return { kind: 'sightings-missed', text };
  }
  const { node } = seen;
  const before = (word: string, previous: string | null): string =>
    previous === null ? '' : `, before ${word} ${previous}`;
  switch (seen.kind) {
    case 'holder': {
      const text = `frames from ${seen.address} now come from ${node} (${seen.mac})${before('from', seen.previous)}`;
      return { node, kind: 'address-holder', text, subject: seen.address };
    }
    case 'announcer': {
      const text = `ARP from ${node} says that ${seen.address} is at ${seen.mac}${before('at', seen.previous)}`;
      return { node, kind: 'address-announcer', text, subject: seen.address, mac: seen.mac };
    }
    case 'server': {
      const text = `data from ${seen.address} now comes from ${node}${before('from', seen.previous)}`;
      return { node, kind: 'service-holder', text, subject: seen.address };
    }
    case 'arp': {
      const { senderIp, senderMac, targetIp } = seen;
      if (seen.gratuitous && addresses.includes(senderIp)) {
        const text = `${node} announces ${senderIp} at ${senderMac}`;
        return { node, kind: 'address-announced', text, subject: senderIp };
      }
      if (seen.operation !== 'request' || !addresses.includes(targetIp)) return undefined;
      return { node, kind: 'address-asked', text: `${node} asks who has ${targetIp}`, subject: targetIp };
    }
    case 'fencing': {
      const event = { node, ...fencingEvent(seen), subject: seen.target };
      return event.kind === 'fenced' ? { ...event, action: seen.action } : event;
    }
    case 'tcp': {
      const kind = tcpKind(seen, addresses);
      const silence = seen.silentMs === undefined ? '' : `, after ${inSeconds(seen.silentMs)} of silence`;
      const text = `${seen.from} -> ${seen.to} ${seen.flags.join('+')}, ${seen.payloadBytes} bytes${silence}`;
      const subject = nodeAt.get(hostOf(addresses.includes(hostOf(seen.from)) ? seen.to : seen.from));
      return kind && { node, kind, text, ...(subject !== undefined && { subject }) };
    }
  }
}

function fencingEvent(seen: Extract<NetworkEvent, { kind: 'fencing' }>): { kind: EventKind; text: string } {
  const { node, target, action, outcome, reason } = seen;
  if (outcome === 'asked')
    return { kind: 'fence-asked', text: `${node} asks the host to fence ${target} (${action})` };
  if (outcome === 'failed')
    return {
      kind: 'fence-failed',
      text: `${node} did not fence ${target} (${action}): ${reason ?? 'unknown reason'}`,
    };
  // Powering a node on does not count as fencing, because it does not prove that the node was dead.
  if (action === 'on') return { kind: 'powered-on', text: `${node} had ${target} powered on` };
  return { kind: 'fenced', text: `${node} fenced ${target} (${action})` };
}

function tcpKind(
  { flags, from, first, again, silentMs }: Extract<NetworkEvent, { kind: 'tcp' }>,
  addresses: readonly string[],
): EventKind | undefined {
  const byService = addresses.includes(hostOf(from));
  if (flags.includes('RST')) return byService ? 'connection-refused' : 'connection-reset';
  if (flags.includes('SYN')) return byService ? 'connection-accepted' : 'connection-attempt';
  if (flags.includes('FIN')) return 'connection-closed';
  if (again === true) return byService ? undefined : 'retransmission';
  if (silentMs !== undefined && !byService) return 'request-unanswered';
  return first && byService ? 'first-reply' : undefined;
}
