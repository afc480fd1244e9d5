import { reasonsIn, type Quote } from '../../log-lines.ts';
import type { TimelineEvent } from '../../timeline.ts';
import {
  isActive,
  isPrimary,
  runningServers,
  type ClusterState,
  type ServerState,
} from '../cluster-state.ts';
import { longWaitMs, type Run } from './story-line.ts';

/** The values that the fields of an event must have. If a list is given, any of its values matches. */
type Fields = { [Name in keyof TimelineEvent]?: TimelineEvent[Name] | readonly TimelineEvent[Name][] };
export type Pattern = Fields | ((event: TimelineEvent) => boolean);

export function matches(event: TimelineEvent, pattern: Pattern): boolean {
  if (typeof pattern === 'function') return pattern(event);
  return (Object.keys(pattern) as (keyof Fields)[]).every((name) => {
    const wanted = pattern[name];
    return Array.isArray(wanted) ? wanted.includes(event[name]) : wanted === event[name];
  });
}

/** Returns the first event after a moment that matches one of the patterns. */
export const after = (run: Run, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined =>
  run.events.find((event) => event.atMs > atMs && patterns.some((each) => matches(event, each)));

/** Returns the last event before a moment that matches one of the patterns. */
export const before = (run: Run, atMs: number, ...patterns: Pattern[]): TimelineEvent | undefined =>
  run.events.findLast((event) => event.atMs < atMs && patterns.some((each) => matches(event, each)));

/** Returns the time of the event that `after` finds; Infinity if none follows. */
export const nextMs = (...query: Parameters<typeof after>): number => after(...query)?.atMs ?? Infinity;

/** Returns the time of the event that `before` finds; -Infinity if there was none. */
export const lastEventMs = (...query: Parameters<typeof before>): number =>
  before(...query)?.atMs ?? -Infinity;

/** Matches the scenario's actions: an injected fault, or an operator command (`order`). */
export const faultOrCommand: Pattern = { kind: ['fault-injected', 'order'] };

/** Returns when a fault or a command began. The `order` event marks the end of a command, and a `step` with the same text its start. */
export const begunMsOf = (run: Run, { kind, atMs, text }: TimelineEvent): number =>
  (kind === 'order' ? before(run, atMs, { kind: 'step', text })?.atMs : undefined) ?? atMs;

/** Returns when the last fault or command before a moment began; 0 if there was none. */
export function lastTriggerMs(run: Run, atMs: number): number {
  const begun = run.events.flatMap((each) => (matches(each, faultOrCommand) ? begunMsOf(run, each) : []));
  return Math.max(0, ...begun.filter((ms) => ms < atMs));
}

/** Matches every event of the cluster manager except plain log lines. */
export const managerActivity: Pattern = ({ source, kind }) => source === 'cluster' && kind !== 'log';

/** Returns the state of the cluster just before a moment. */
export const stateAt = ({ history }: Run, atMs: number): ClusterState =>
  history.findLast(({ event }) => event.atMs < atMs)?.state ?? { servers: {} };

export const serverAt = (run: Run, node: string, atMs: number): ServerState | undefined =>
  stateAt(run, atMs).servers[node];

/** Returns true if a server was active 1 s before `atMs`. The margin is needed because it may stop serving before it logs why. */
export const hadService = (run: Run, node: string, atMs: number): boolean =>
  runningServers(stateAt(run, atMs - 1000), isActive).includes(node);

export const isServed = (run: Run, atMs: number): boolean =>
  runningServers(stateAt(run, atMs), isActive).length > 0;

/** Returns true if a client had a write acknowledged in the half second before `atMs`. */
export const clientsStillWrite = ({ clients }: Run, atMs: number): boolean =>
  clients.some(({ samples: { endMs, error } }) =>
    endMs.some((ms, n) => error[n] === null && ms > atMs - 500 && ms < atMs),
  );

/** Returns true if a DRBD resource belongs to a service that this client does not use, judging by where it was primary at the start. */
export function isForeignVolume(run: Run, client: string | null, volume: string | undefined): boolean {
  const [main, ...others] = new Set(run.clients.map(({ service }) => service));
  if (volume === undefined || others.length === 0) return false;
  const startMs = nextMs(run, 0, faultOrCommand);
  // `service-holder` only reports the main service. If each server is primary for some volume, assume that the other one runs the second service.
  const holder = before(run, startMs, { kind: 'service-holder' })?.node;
  if (holder === undefined || runningServers(stateAt(run, startMs), isPrimary).length < 2) return false;
  const isOnMainServer = serverAt(run, holder, startMs)?.replicas[volume]?.primary === true;
  const usesMain = run.clients.find(({ name }) => name === client)?.service === main;
  return usesMain ? !isOnMainServer : isOnMainServer && others.length === 1;
}

/** Returns when a server next stops running; Infinity if it does not. */
export const nextDownMs = ({ history }: Run, node: string, atMs: number): number =>
  history.find(({ event, state }) => event.atMs > atMs && state.servers[node]?.power !== 'up')?.event.atMs ??
  Infinity;

/** Matches log lines about the cluster manager's own communication. They are never quoted to explain a resource's problem. */
const linkLine = /\[(?:KNET|TOTEM) *\]|\bLink \S+ dead|^heartbeat:/;

/**
 * Returns the log lines in a time range that may explain a problem: from `node`, or from all servers if `node` is undefined.
 * By default, only errors are returned. With `resource`, its other messages are returned too; 'any' selects the messages that belong to no particular resource agent.
 */
export function quotesOf(
  run: Run,
  node: string | undefined,
  [fromMs, toMs]: readonly [number, number],
  { resource, program = /^/, source }: { resource?: string; program?: RegExp; source?: 'kernel' } = {},
): Quote[] {
  const quotable: Pattern = {
    source: source ?? ['cluster', 'kernel'],
    node: node ?? Object.keys(stateAt(run, Infinity).servers),
    // Events of other kinds are not quoted, because they get their own lines in the story.
    kind: ['log', 'replication-silent', 'resource-failed', 'fence-failed', 'link-dead'],
  };
  const lines = run.events.filter(
    (event) =>
      event.atMs >= fromMs &&
      event.atMs <= toMs &&
      matches(event, quotable) &&
      !matches(event, { shows: ['barred', 'fault-state', 'failure-expired'] }) && // So do these; `barred` means that the migration threshold was reached.
      program.test(event.text) &&
      (resource === undefined || !linkLine.test(event.text)),
  );
  // In a long time range with no filter by resource or program, prefer the latest lines.
  const isLong = resource === undefined && program.test('') && toMs - fromMs > longWaitMs;
  return reasonsIn(isLong ? lines.reverse() : lines, 6, resource);
}
