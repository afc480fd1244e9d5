import type { Sighting } from '../fabric/sighting.ts';
import type { Lab } from '../provider.ts';
import { addressOf } from '../machines/topology.ts';
import type { Journal } from './journal.ts';
import type { EventKind } from '../results/event-kinds.ts';

/** Within this time, equal segments count as one. */
const repeatedWithinMs = 1000;

/** The source of a frame, and the uncertainty of its time. */
interface Witness {
  source: 'fabric' | 'capture';
  uncertaintyMs: number;
}

/** Returns a function that records frames as events. @param addresses those of the service */
export function sightingNotes(
  lab: Lab,
  journal: Journal,
  addresses: readonly string[],
  witness: () => Witness,
): (sighting: Sighting) => void {
  const nodeAt = nodesByAddress(lab);
  const isRepeated = repetitions();
  return (sighting) => {
    if (
      sighting.kind === 'tcp' &&
      sighting.again !== true &&
      sighting.silentMs === undefined &&
      isRepeated(sighting)
    )
      return;
    noteSighting(journal, witness(), sighting, addresses, nodeAt);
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
function repetitions(): (sighting: Extract<Sighting, { kind: 'tcp' }>) => boolean {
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

function noteSighting(
  journal: Journal,
  { source, uncertaintyMs }: Witness,
  sighting: Sighting,
  addresses: readonly string[],
  nodeAt: ReadonlyMap<string, string>,
): void {
  if (sighting.kind === 'pace') return;
  if (sighting.kind === 'missed') {
    journal.note(
      {
        source,
        kind: 'sightings-missed',
        text: sighting.reason ?? `${sighting.count} frames were not recorded, because there were too many`,
      },
      sighting.atMs,
      uncertaintyMs,
    );
    return;
  }
  const at = (kind: EventKind, text: string, subject?: string, mac?: string): void => {
    const about = { ...(subject === undefined ? {} : { subject }), ...(mac === undefined ? {} : { mac }) };
    const action = sighting.kind === 'fencing' && kind === 'fenced' && { action: sighting.action };
    journal.note(
      { source, node: sighting.node, kind, text, ...about, ...action },
      sighting.atMs,
      uncertaintyMs,
    );
  };
  switch (sighting.kind) {
    case 'holder':
      at(
        'address-holder',
        `frames from ${sighting.address} now come from ${sighting.node} (${sighting.mac})` +
          (sighting.previous === null ? '' : `, before from ${sighting.previous}`),
        sighting.address,
      );
      return;
    case 'announcer':
      at(
        'address-announcer',
        `ARP from ${sighting.node} says that ${sighting.address} is at ${sighting.mac}` +
          (sighting.previous === null ? '' : `, before at ${sighting.previous}`),
        sighting.address,
        sighting.mac,
      );
      return;
    case 'server':
      at(
        'service-holder',
        `data from ${sighting.address} now comes from ${sighting.node}` +
          (sighting.previous === null ? '' : `, before from ${sighting.previous}`),
        sighting.address,
      );
      return;
    case 'arp':
      if (sighting.gratuitous && addresses.includes(sighting.senderIp))
        at(
          'address-announced',
          `${sighting.node} announces ${sighting.senderIp} at ${sighting.senderMac}`,
          sighting.senderIp,
        );
      else if (sighting.operation === 'request' && addresses.includes(sighting.targetIp))
        at('address-asked', `${sighting.node} asks who has ${sighting.targetIp}`, sighting.targetIp);
      return;
    case 'fencing':
      at(fencingKind(sighting), fencingText(sighting), sighting.target);
      return;
    case 'tcp': {
      const kind = tcpKind(sighting, addresses);
      if (kind !== undefined)
        at(
          kind,
          `${sighting.from} -> ${sighting.to} ${sighting.flags.join('+')}, ${sighting.payloadBytes} bytes` +
            (sighting.silentMs === undefined
              ? ''
              : `, after ${(sighting.silentMs / 1000).toFixed(1)} s of silence`),
          nodeAt.get(hostOf(addresses.includes(hostOf(sighting.from)) ? sighting.to : sighting.from)),
        );
    }
  }
}

/** Powering a node on is no fencing: it does not prove that the node was dead. */
function fencingKind({ outcome, action }: Extract<Sighting, { kind: 'fencing' }>): EventKind {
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
}: Extract<Sighting, { kind: 'fencing' }>): string {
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
  { flags, from, first, again, silentMs }: Extract<Sighting, { kind: 'tcp' }>,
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
