// keepalived's election, after vrrp_state_backup and vrrp_state_master_rx in its vrrp.c, and vrrp_sync.c. It
// has no clock: any timer may expire first, so the result is every state in which the election can end.
import { isIPv4 } from 'node:net';
import { isDiscarded, obstacleBetween } from './adverts.ts';
import { syncedWith, type Router } from './routers.ts';
import { ownerPriority, type Tracked } from './tracking.ts';

/** Something that can fail. The `name` of a server is that of the server. */
export interface Part {
  server: string;
  kind: Tracked['kind'] | 'server';
  name: string;
}

/** The routers that are master at one moment. */
export type Masters = readonly Router[];

export interface Election {
  routers: readonly Router[];
  failed: readonly Part[];
}

/** The search ends here, so that a huge sync group cannot make the audit hang. */
const maxStates = 5000;

/** The election may go on for ever, or has too many states to search. */
export class UndecidedError extends Error {}

export function isPart(part: Part, server: string, { kind, name }: Pick<Part, 'kind' | 'name'>): boolean {
  return part.server === server && part.kind === kind && part.name === name;
}

function hasFailed(
  { server }: Router,
  tracked: Pick<Part, 'kind' | 'name'>,
  failed: readonly Part[],
): boolean {
  return failed.some((part) => isPart(part, server, tracked));
}

const inEffect = ({ tracked }: Router): Tracked[] =>
  tracked.filter((each) => each.ignoredBecause === undefined);

/**
 * Returns the priority that a router advertises. A positive weight counts until a failure, a negative one
 * after it.
 */
export function priorityOf(router: Router, failed: readonly Part[]): number {
  if (router.priority === ownerPriority) return ownerPriority;
  const counts = (tracked: Tracked): boolean =>
    tracked.weight < 0 ? hasFailed(router, tracked, failed) : !hasFailed(router, tracked, failed);
  const total = inEffect(router)
    .filter(counts)
    .reduce((sum, { weight }) => sum + weight, router.priority);
  return Math.min(Math.max(total, 1), ownerPriority - 1);
}

/** Returns true if a router is in the state FAULT, never starts, or its server is down. */
export function isOut(router: Router, { routers, failed }: Election): boolean {
  if (hasFailed(router, { kind: 'server', name: router.server }, failed)) return true;
  const members = syncedWith(router, routers);
  if (members.some(({ trackedTwice }) => trackedTwice !== undefined)) return true;
  return members.some((member) =>
    inEffect(member).some((tracked) => tracked.weight === 0 && hasFailed(member, tracked, failed)),
  );
}

export function hasLink(router: Router, failed: readonly Part[]): boolean {
  return !hasFailed(router, { kind: 'interface', name: router.interface ?? '' }, failed);
}

function hears(receiver: Router, sender: Router, failed: readonly Part[]): boolean {
  if (receiver.server === sender.server) return false;
  return (
    hasLink(receiver, failed) && hasLink(sender, failed) && obstacleBetween(sender, receiver) === undefined
  );
}

/**
 * Returns true if the adverts of a master keep a backup from taking over. An equal priority is enough for
 * that.
 */
export function holdsBack(master: Router, backup: Router, failed: readonly Part[]): boolean {
  if (!hears(backup, master, failed)) return false;
  return !backup.preempts || priorityOf(master, failed) >= priorityOf(backup, failed);
}

/** Returns true if one master can make another step down. At equal priorities, the higher address wins. */
function canDisplace(rival: Router, master: Router, failed: readonly Part[]): boolean {
  if (!hears(master, rival, failed)) return false;
  const lead = priorityOf(rival, failed) - priorityOf(master, failed);
  if (lead !== 0) return lead > 0;
  // Of two owners, the first that hears the other lowers its priority.
  if (master.priority === ownerPriority) return true;
  const rivalAddress = numberOf(rival.source);
  const masterAddress = numberOf(master.source);
  return rivalAddress === undefined || masterAddress === undefined || rivalAddress > masterAddress;
}

function numberOf(address = ''): number | undefined {
  return isIPv4(address) ? address.split('.').reduce((sum, byte) => sum * 256 + Number(byte), 0) : undefined;
}

/**
 * Returns the masters that may fall silent. Each advert that a master discards postpones its own next advert.
 */
export function disturbedAmong(masters: Masters, failed: readonly Part[]): Masters {
  const connected = masters.filter((each) => hasLink(each, failed));
  return connected.filter((master) =>
    connected.some((other) => other.server !== master.server && isDiscarded(other, master)),
  );
}

/**
 * Returns the states that can follow. A sync group rises only if all its members can, and steps down with any
 * of them.
 * @param silent the masters that hold back no backup
 */
function successorsOf(masters: Masters, election: Election, silent: Masters = []): Masters[] {
  const audible = masters.filter((each) => !silent.includes(each));
  const { routers, failed } = election;
  return routers.flatMap((router): Masters[] => {
    const members = syncedWith(router, routers);
    if (members[0] !== router || isOut(router, election)) return [];
    if (masters.includes(router)) {
      const stepsDown = members.some((member) => masters.some((rival) => canDisplace(rival, member, failed)));
      return stepsDown ? [masters.filter((each) => !members.includes(each))] : [];
    }
    const waits = members.some((member) => audible.some((master) => holdsBack(master, member, failed)));
    return waits ? [] : [[...masters, ...members]];
  });
}

/**
 * Returns every state in which the election can come to rest.
 * @param from the possible states just before the parts failed or recovered
 * @throws UndecidedError
 */
export function settle(election: Election, from: readonly Masters[]): Masters[] {
  const keyOf = (masters: Masters): string =>
    election.routers.map((each) => Number(masters.includes(each))).join('');
  const starts = from.map((masters) => masters.filter((each) => !isOut(each, election)));
  const states = new Map<string, Masters>(starts.map((masters) => [keyOf(masters), masters]));
  const successors = new Map<string, string[]>();
  // The loop also visits the states that it adds.
  for (const [key, masters] of states) {
    if (states.size > maxStates) throw new UndecidedError();
    // A disturbed master may fall silent, but need not. So the search follows the moves that its silence
    // allows, but a state is at rest as soon as no move is forced.
    const forcedMoves = successorsOf(masters, election);
    const possibleMoves = successorsOf(masters, election, disturbedAmong(masters, election.failed));
    successors.set(key, forcedMoves.map(keyOf));
    for (const each of possibleMoves) states.set(keyOf(each), each);
  }
  if (!canAlwaysRest(successors)) throw new UndecidedError();
  return [...states].filter(([key]) => successors.get(key)?.length === 0).map(([, masters]) => masters);
}

/** Returns true if some sequence of moves leads from every state to one that has no move. */
function canAlwaysRest(successors: ReadonlyMap<string, readonly string[]>): boolean {
  const restless = new Map(successors);
  let before = Infinity;
  while (restless.size < before) {
    before = restless.size;
    for (const [key, next] of restless)
      if (next.length === 0 || next.some((each) => !restless.has(each))) restless.delete(key);
  }
  return restless.size === 0;
}

/**
 * Returns the states in which the election can end after a part has recovered. `election` no longer lists
 * that part.
 */
export function settleAfterRecovery(election: Election, from: readonly Masters[], part: Part): Masters[] {
  const { routers } = election;
  // With state MASTER, a router waits for only one advert when it starts, so it may rise before it hears the
  // master.
  const isHasty = (router: Router): boolean =>
    router.server === part.server &&
    syncedWith(router, routers).every(
      (member) => member.priority === ownerPriority || risesAtStart(member, part),
    );
  let states = from;
  for (const router of routers.filter(isHasty)) {
    const waiting = states.filter((masters) => !masters.includes(router));
    states = [...states, ...waiting.map((masters) => [...masters, ...syncedWith(router, routers)])];
    if (states.length > maxStates) throw new UndecidedError();
  }
  return settle(election, states);
}

function risesAtStart({ startsAsMaster, instance }: Router, { kind }: Part): boolean {
  return kind === 'server' && startsAsMaster && instance.group === undefined;
}

/** Returns the servers that hold an address. */
export function holdersOf(address: string, masters: Masters): string[] {
  const holders = masters.filter(({ addresses }) => addresses.includes(address)).map(({ server }) => server);
  return [...new Set(holders)].sort();
}
