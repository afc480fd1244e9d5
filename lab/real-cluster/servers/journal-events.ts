// Turns the journal entries of all servers of a real cluster into events.
import type { EventKind } from '../../results/events/event-kinds.ts';
import { parseCorosyncLine } from '../../software/corosync/log.ts';
import { peerChangeIn } from '../../software/drbd/log.ts';
import { parseReactorLine } from '../../software/drbd-reactor/log.ts';
import { heartbeatPrograms, parseHeartbeatLine } from '../../software/heartbeat/log.ts';
import { instanceIn, parseKeepalivedLine } from '../../software/keepalived/log.ts';
import { parseKernelLine } from '../../software/linux/log.ts';
import { localFailureMs } from '../../software/pacemaker/failures.ts';
import {
  actionIn,
  initiationIn,
  pacemakerPrograms,
  parsePacemakerLine,
} from '../../software/pacemaker/log.ts';
import { parseSbdLine } from '../../software/sbd/log.ts';
import type { MonitorEvent } from '../../stack.ts';
import { asSyslogLine, type JournalEntry } from './journal-entry.ts';
import { instancesOfService } from './keepalived-config.ts';
import type { ServerFacts } from './server-facts.ts';

/** An event with the server on which it happens. That need not be the one that has logged it. */
export type ServerEvent = MonitorEvent<EventKind> & { node: string };

/** @param sinceMs when lab began to follow the server, on the server's clock */
export type JournalReader = (entry: JournalEntry, server: ServerFacts, sinceMs: number) => ServerEvent[];

interface Cluster {
  servers: readonly ServerFacts[];
  addresses: readonly string[];
}

/** @param addresses those of the service that the clients use */
export function journalReader(servers: readonly ServerFacts[], addresses: readonly string[]): JournalReader {
  const cluster = { servers, addresses };
  // A server may start its cluster manager only during the measurement.
  const usualManager = servers.find(({ manager }) => manager !== 'other')?.manager ?? 'other';
  const beginnings = beginningsOnce();
  return (entry, server, sinceMs) => {
    const manager = server.manager === 'other' ? usualManager : server.manager;
    const isPacemaker = manager === 'pacemaker' && pacemakerPrograms.test(entry.program);
    const ordered = isPacemaker ? orderedOperation(entry, cluster) : undefined;
    if (ordered !== undefined) return beginnings.isNewOrder(ordered) ? [ordered] : [];
    return eventsOf(entry, manager, cluster)
      .map((event) => withServerNames({ ...event, node: server.name }, cluster))
      .filter(beginnings.isNew)
      .map((event) =>
        isPastFailure(event, server, sinceMs) || isOfOtherInstance(event, server, cluster)
          ? { ...event, kind: 'log', shows: 'unrelated' }
          : event,
      );
  };
}

/** The journal has the lines of every program, so each parser only gets those of its own. */
function eventsOf(
  entry: JournalEntry,
  manager: ServerFacts['manager'],
  cluster: Cluster,
): MonitorEvent<EventKind>[] {
  const { program } = entry;
  const line = asSyslogLine('server', entry);
  if (program === 'kernel') return kernelEvents(line, manager);
  if (program === 'corosync' && manager === 'other')
    return parseCorosyncLine(line).map((event) => withNameOfId(event, cluster));
  const parsers = {
    pacemaker: pacemakerPrograms.test(program) ? parsePacemakerLine : parseSbdLine,
    heartbeat: heartbeatPrograms.test(program) ? parseHeartbeatLine : undefined,
    keepalived: parseKeepalivedLine,
    other: parseReactorLine,
  };
  const event = parsers[manager]?.(line);
  return event === undefined ? [] : [event];
}

/** Without a cluster manager, it is DRBD that declares a server dead. */
function kernelEvents(line: string, manager: ServerFacts['manager']): MonitorEvent<EventKind>[] {
  const event = parseKernelLine(line);
  if (event === undefined) return [];
  const change = manager === 'other' ? peerChangeIn(event.text) : undefined;
  return change === undefined ? [event] : [{ ...event, ...change }, event];
}

/** If the id of some server is not known, an unknown id may be that server's. */
function withNameOfId(
  { subject: id, ...event }: MonitorEvent<EventKind>,
  { servers }: Cluster,
): MonitorEvent<EventKind> {
  if (id === undefined) return event;
  const owners = servers.filter(({ nodeId }) => nodeId === id);
  const [owner] = owners;
  if (owner !== undefined && owners.length === 1) return { ...event, subject: owner.name };
  const ids = new Set(servers.flatMap(({ nodeId }) => nodeId ?? []));
  return ids.size === servers.length ? { ...event, subject: `node ${id}` } : event;
}

const serverNamed = (nameInLog: string, { servers }: Cluster): string | undefined =>
  servers.find(({ namesInLogs }) => namesInLogs.includes(nameInLog.toLowerCase()))?.name;

const peerKinds: readonly string[] = [
  'peer-dead',
  'peer-active',
  'peer-late',
  'fence-failed',
  'fence-confirmed',
];

function withServerNames(event: ServerEvent, cluster: Cluster): ServerEvent {
  const { kind, subject, node } = event;
  if (kind === 'reset-itself' || kind === 'halted-itself') return { ...event, subject: node };
  if (subject === undefined || !peerKinds.includes(kind)) return event;
  return { ...event, subject: serverNamed(subject, cluster) ?? subject };
}

/** lab would not see the end of an operation on a server that it does not follow. */
function orderedOperation({ message }: JournalEntry, cluster: Cluster): ServerEvent | undefined {
  const order = initiationIn(message);
  const node = order && serverNamed(order.server, cluster);
  if (order === undefined || node === undefined) return undefined;
  return { source: 'cluster', kind: order.kind, subject: order.subject, text: message.trim(), node };
}

/** A newer Pacemaker logs the beginning of an operation twice: on the DC, and on the server that runs it. */
function beginningsOnce(): Record<'isNewOrder' | 'isNew', (event: ServerEvent) => boolean> {
  const ordered = new Set<string>();
  const logTheirOwn = new Set<string>();
  const keyOf = ({ node, subject, text }: ServerEvent): string => `${node} ${subject} ${actionIn(text)}`;
  return {
    isNewOrder: (event) => {
      if (logTheirOwn.has(event.node)) return false;
      ordered.add(keyOf(event));
      return true;
    },
    isNew: (event) => {
      if (event.kind !== 'resource-starting' && event.kind !== 'resource-stopping') return true;
      logTheirOwn.add(event.node);
      return !ordered.delete(keyOf(event));
    },
  };
}

/** No time zone is further behind UTC. */
const earliestZoneMs = -12 * 3_600_000;

function isPastFailure({ text }: ServerEvent, { zoneMs }: ServerFacts, sinceMs: number): boolean {
  // The date is in whole seconds.
  return (localFailureMs(text) ?? Infinity) + 1000 - (zoneMs ?? earliestZoneMs) < sinceMs;
}

function isOfOtherInstance(
  { text }: ServerEvent,
  { vrrpInstances }: ServerFacts,
  { addresses }: Cluster,
): boolean {
  const instance = vrrpInstances.find(({ name }) => name === instanceIn(text));
  return instance !== undefined && !instancesOfService(vrrpInstances, addresses).includes(instance);
}
