import type { AnsweringServer } from '../../results/measurement.ts';
import type { Course } from '../clients/usage.ts';
import type { HostState, ServerState } from './server-state.ts';

/** A server on which the writer began to commit. */
export interface Turn {
  server: ServerState;
  fromMs: number;
}

/** What else is known of the servers. */
export interface Surroundings extends Course {
  /** What the hosts of the URL have said before and after the drill. */
  before: readonly HostState[];
  after: readonly HostState[];
  /** True if the URL names only this client itself. */
  isLocal: boolean;
}

/** Names the servers that have acknowledged commits, and says how each relates to the one before it. */
export function answeringServersOf(turns: readonly Turn[], known: Surroundings): AnsweringServer[] {
  // A proxy that spreads its commits over several primaries changes the server without any fault.
  const changesByItself = turns.slice(1).some(({ fromMs }) => fromMs < known.beganMs);
  return turns.map(({ server, fromMs }, n) => {
    const previous = turns[n - 1]?.server;
    const change = previous === undefined ? null : changeBetween(previous, server, known);
    return {
      name: nameOf(server, known),
      identity: identityOf(server),
      fromMs,
      change: change !== null && changesByItself ? 'unclear' : change,
    };
  });
}

/** An uptime and the time since a commit are both counted in whole seconds. */
const uptimeSlackSeconds = 2;

function changeBetween(a: ServerState, b: ServerState, known: Surroundings): AnsweringServer['change'] {
  const wereBothRunning = b.uptime > b.since_commit + uptimeSlackSeconds;
  if (wereBothRunning) return 'takeover';
  const hostA = hostOf(a, known);
  const hostB = hostOf(b, known);
  const isSameHost = hostA !== undefined && hostA === hostB;
  if (a.data === b.data && (isSameHost || isSameMachine(a, b, known))) return 'restart';
  const earlierOnHost = known.before.find(({ host }) => host === hostB)?.server;
  const wasAnotherServer =
    hostA !== undefined && earlierOnHost !== undefined && earlierOnHost.process !== a.process;
  if (wasAnotherServer && !isSameHost) return 'takeover';
  const isElsewhere = isOnAnotherMachine(a, b, known);
  const hasMoved = isElsewhere ?? a.address !== b.address;
  if (a.data !== b.data) return hasMoved || a.machine !== b.machine ? 'takeover' : 'unclear';
  // Patroni also gives a restarted primary a new timeline.
  if (a.timeline !== b.timeline) return hasMoved ? 'takeover' : 'no-promotion';
  // A disk that moves takes the identity along. But one server may have several addresses, so the client
  // itself must have gone elsewhere.
  const isOtherHost = hostA !== undefined && hostB !== undefined && !isSameHost;
  const hasClientMoved = hasMoved && !known.isLocal && (isOtherHost || known.hasNameChanged);
  return (isElsewhere ?? hasClientMoved) ? 'unclear' : 'no-promotion';
}

/** Returns undefined if lab has only the addresses to go by. */
function isOnAnotherMachine(a: ServerState, b: ServerState, { before }: Surroundings): boolean | undefined {
  const withoutPort = ({ address }: ServerState): string => address.replace(/:\d+$/, '');
  if (a.machine !== '')
    return a.address === b.address ? a.machine !== b.machine : withoutPort(a) !== withoutPort(b);
  const isAlias = before.some(({ server }) => server?.process === a.process && server.address === b.address);
  if (a.address !== b.address && isAlias) return false;
  return a.mac === '' || b.mac === '' ? undefined : a.mac !== b.mac;
}

/** PostgreSQL only knows the address on which it was reached, and that may move to another machine. */
function isSameMachine(a: ServerState, b: ServerState, { isLocal }: Surroundings): boolean {
  if (a.machine !== '') return a.machine === b.machine;
  if (a.address !== b.address) return false;
  return a.mac === '' ? isLocal && /^(?:127\.|::1:|socket:)/.test(a.address) : a.mac === b.mac;
}

/** A host stands for one server only if the URL has several, and they are not proxies for the same one. */
function hostOf({ process }: ServerState, { before, after }: Surroundings): string | undefined {
  const processes = before.flatMap(({ server }) => server?.process ?? []);
  if (before.length < 2 || new Set(processes).size < processes.length) return undefined;
  return [...before, ...after].find(({ server }) => server?.process === process)?.host;
}

export const nameOf = (server: ServerState, known: Surroundings): string =>
  hostOf(server, known) ?? server.address;

function identityOf({ id, timeline, started }: ServerState): string {
  const start = new Date(1000 * started).toJSON() as string | null;
  return [
    ...(id === '' ? [] : [`server id ${id}`]),
    ...(timeline === '' ? [] : [`timeline ${Number.parseInt(timeline, 16)}`]),
    ...(start === null ? [] : [`started ${start.slice(0, 19).replace('T', ' ')} UTC`]),
  ].join(', ');
}
