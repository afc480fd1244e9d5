// Turns the journal entries of all servers of a real cluster into events.
import type { EventKind } from '../../results/events/event-kinds.ts';
import { instanceIn } from '../../software/keepalived/log.ts';
import { parseKernelLine } from '../../software/linux/log.ts';
import { localFailureMs } from '../../software/pacemaker/failures.ts';
import { actionIn } from '../../software/pacemaker/log.ts';
import type { MonitorEvent } from '../../stack.ts';
import { asSyslogLine, type JournalEntry } from './journal-entry.ts';
import { instancesOfService } from './keepalived-config.ts';
import { type ServerFacts, commonManager } from './server-facts.ts';
import type { ManagerProgram } from '../../software/manager-program.ts';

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
  const beginnings = beginningsOnce();
  return (entry, server, sinceMs) => {
    const manager = commonManager([server, ...servers]);
    const ordered = orderedOperation(entry, manager, cluster);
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

function eventsOf(entry: JournalEntry, manager: ManagerProgram, cluster: Cluster): MonitorEvent<EventKind>[] {
  const line = asSyslogLine('server', entry);
  const events = [...manager.eventsIn(entry.program, line), parseKernelLine(line) ?? []].flat();
  // Corosync knows the servers only by their ids.
  return entry.program === 'corosync' ? events.map((event) => withNameOfId(event, cluster)) : events;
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
function orderedOperation(
  { program, message }: JournalEntry,
  manager: ManagerProgram,
  cluster: Cluster,
): ServerEvent | undefined {
  const order = manager.orderIn?.(program, message);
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
