import type { NetworkEvent } from '../machines/fabric/network-event.ts';
import type { Lab } from '../provider.ts';
import { addressOf } from '../machines/topology.ts';
import type { Journal } from './journal.ts';
import type { EventKind } from '../results/event-kinds.ts';

/** Within this time, equal segments count as one. */
const repeatedWithinMs = 1000;

/** The source of a frame, and the uncertainty of its time. */
interface Observer {
  source: 'fabric' | 'capture';
  uncertaintyMs: number;
}

/** Returns a function that records frames as events. @param addresses those of the service */
export function networkEventNotes(
  lab: Lab,
  journal: Journal,
  addresses: readonly string[],
  observer: () => Observer,
): (seen: NetworkEvent) => void {
  const nodeAt = nodesByAddress(lab);
  const isRepeated = repetitions();
  return (seen) => {
    if (seen.kind === 'tcp' && seen.again !== true && seen.silentMs === undefined && isRepeated(seen)) return;
    noteNetworkEvent(journal, observer(), seen, addresses, nodeAt);
  };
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
 * Returns a function that recognises repeated segments. Clients of a web server open a connection for every request, so only the
 * first of equal segments is recorded, and the next one after a pause.
 */
function repetitions(): (seen: Extract<NetworkEvent, { kind: 'tcp' }>) => boolean {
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

function noteNetworkEvent(
  journal: Journal,
  { source, uncertaintyMs }: Observer,
  seen: NetworkEvent,
  addresses: readonly string[],
  nodeAt: ReadonlyMap<string, string>,
): void {
  if (seen.kind === 'pace') return;
  if (seen.kind === 'missed') {
    journal.note(
      {
        source,
        kind: 'sightings-missed',
        text: seen.reason ?? `${seen.count} frames were not recorded, because there were too many`,
      },
      seen.atMs,
      uncertaintyMs,
    );
    return;
  }
  const at = (kind: EventKind, text: string, subject?: string, mac?: string): void => {
    const about = { ...(subject === undefined ? {} : { subject }), ...(mac === undefined ? {} : { mac }) };
    const action = seen.kind === 'fencing' && kind === 'fenced' && { action: seen.action };
    journal.note({ source, node: seen.node, kind, text, ...about, ...action }, seen.atMs, uncertaintyMs);
  };
  switch (seen.kind) {
    case 'holder':
      at(
        'address-holder',
        `frames from ${seen.address} now come from ${seen.node} (${seen.mac})` +
          (seen.previous === null ? '' : `, before from ${seen.previous}`),
        seen.address,
      );
      return;
    case 'announcer':
      at(
        'address-announcer',
        `ARP from ${seen.node} says that ${seen.address} is at ${seen.mac}` +
          (seen.previous === null ? '' : `, before at ${seen.previous}`),
        seen.address,
        seen.mac,
      );
      return;
    case 'server':
      at(
        'service-holder',
        `data from ${seen.address} now comes from ${seen.node}` +
          (seen.previous === null ? '' : `, before from ${seen.previous}`),
        seen.address,
      );
      return;
    case 'arp':
      if (seen.gratuitous && addresses.includes(seen.senderIp))
        at(
          'address-announced',
          `${seen.node} announces ${seen.senderIp} at ${seen.senderMac}`,
          seen.senderIp,
        );
      else if (seen.operation === 'request' && addresses.includes(seen.targetIp))
        at('address-asked', `${seen.node} asks who has ${seen.targetIp}`, seen.targetIp);
      return;
    case 'fencing':
      at(fencingKind(seen), fencingText(seen), seen.target);
      return;
    case 'tcp': {
      const kind = tcpKind(seen, addresses);
      if (kind !== undefined)
        at(
          kind,
          `${seen.from} -> ${seen.to} ${seen.flags.join('+')}, ${seen.payloadBytes} bytes` +
            (seen.silentMs === undefined ? '' : `, after ${(seen.silentMs / 1000).toFixed(1)} s of silence`),
          nodeAt.get(hostOf(addresses.includes(hostOf(seen.from)) ? seen.to : seen.from)),
        );
    }
  }
}

/** Powering a node on is no fencing: it does not prove that the node was dead. */
function fencingKind({ outcome, action }: Extract<NetworkEvent, { kind: 'fencing' }>): EventKind {
  if (outcome === 'asked') return 'fence-asked';
  if (outcome === 'failed') return 'fence-failed';
  return action === 'on' ? 'powered-on' : 'fenced';
}

function fencingText({
  node,
  target,
  action,
  outcome,
  reason,
}: Extract<NetworkEvent, { kind: 'fencing' }>): string {
  switch (outcome) {
    case 'asked':
      return `${node} asks the host to fence ${target} (${action})`;
    case 'done':
      if (action === 'on') return `${node} had ${target} powered on`;
      return `${node} fenced ${target} (${action})`;
    case 'failed':
      return `${node} did not fence ${target} (${action}): ${reason ?? 'unknown reason'}`;
  }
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
