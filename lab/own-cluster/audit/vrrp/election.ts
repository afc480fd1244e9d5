// keepalived's election, after vrrp_state_backup and vrrp_state_master_rx in its vrrp.c, and vrrp_sync.c. It
// has no clock: any timer may expire first, so the result is every state in which the election can end.
import { isIPv4 } from 'node:net';
import { isDiscarded, obstacleBetween } from './adverts.ts';
import { syncedWith, withAddress, withSameId, type Router } from './routers.ts';
import { ownerPriority, type Tracked } from './tracking.ts';
import { ipv4Number } from '../../../util/ipv4.ts';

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
  /** The work that all searches of one audit may still do, so that a huge sync group cannot make it hang. */
  budget?: { left: number };
}

const maxStates = 5000;

/** The election may go on for ever, or has too many states to search. */
export class UndecidedError extends Error {}

function isPart(part: Part, server: string, { kind, name }: Pick<Part, 'kind' | 'name'>): boolean {
  return part.server === server && part.kind === kind && part.name === name;
}

function hasFailed(
  { server }: Router,
  tracked: Pick<Part, 'kind' | 'name'> & Pick<Tracked, 'alwaysFails'>,
  failed: readonly Part[],
): boolean {
  return tracked.alwaysFails === true || failed.some((part) => isPart(part, server, tracked));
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

/** Returns what has failed while these routers are master. That includes the checks which no standby passes. */
export function failedWhile(masters: Masters, { routers, failed }: Election): Part[] {
  const ofStandbys = routers
    .filter((router) => router.failsAsStandby.length > 0 && !masters.includes(router))
    .flatMap(({ server, failsAsStandby }) =>
      failsAsStandby.map(({ tracked: { kind, name }, stopsKeepalived }): Part =>
        stopsKeepalived ? { server, kind: 'server', name: server } : { server, kind, name },
      ),
    );
  return [...failed, ...ofStandbys];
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
  return isIPv4(address) ? ipv4Number(address) : undefined;
}

/**
 * Returns the masters that may fall silent. Each advert that a master discards postpones its own next advert.
 */
export function disturbedAmong(masters: Masters, failed: readonly Part[]): Masters {
  const connected = masters.filter((each) => hasLink(each, failed));
  return connected.filter((master) =>
    withSameId(master, connected).some(
      (other) => other.server !== master.server && isDiscarded(other, master),
    ),
  );
}

/**
 * Returns the states that can follow. A sync group rises only if all its members can, and steps down with any
 * of them.
 * @param silent the masters that hold back no backup
 */
function successorsOf(masters: Masters, election: Election, silent: Masters = []): Masters[] {
  const { routers } = election;
  const failed = failedWhile(masters, election);
  const isMaster = new Set(masters);
  const rivalsOf = (member: Router): Router[] =>
    withSameId(member, routers).filter((each) => isMaster.has(each));
  return routers.flatMap((router): Masters[] => {
    const members = syncedWith(router, routers);
    if (members[0] !== router || isOut(router, { routers, failed })) return [];
    if (isMaster.has(router)) {
      const stepsDown = members.some((member) =>
        rivalsOf(member).some((rival) => canDisplace(rival, member, failed)),
      );
      return stepsDown ? [masters.filter((each) => syncedWith(each, routers) !== members)] : [];
    }
    const waits = members.some((member) =>
      rivalsOf(member).some((master) => !silent.includes(master) && holdsBack(master, member, failed)),
    );
    return waits ? [] : [[...masters, ...members]];
  });
}

/** Returns the masters that a failure leaves. The members of a sync group are in or out together. */
function survivorsAmong(masters: Masters, election: Election): Masters {
  const { routers } = election;
  const leaders = masters.filter((each) => syncedWith(each, routers)[0] === each);
  const out = new Set(
    leaders.filter((each) => isOut(each, election)).flatMap((each) => syncedWith(each, routers)),
  );
  return masters.filter((each) => !out.has(each));
}

/** @throws UndecidedError */
function spend({ budget }: Election, work: number): void {
  if (budget === undefined) return;
  budget.left -= work;
  if (budget.left < 0) throw new UndecidedError();
}

/**
 * Returns every state in which the election can come to rest.
 * @param from the possible states just before the parts failed or recovered
 * @throws UndecidedError
 */
export function settle(election: Election, from: readonly Masters[]): Masters[] {
  const keyOf = (masters: Masters): string => {
    const isMaster = new Set(masters);
    return election.routers.map((each) => Number(isMaster.has(each))).join('');
  };
  const workPerMove = election.routers.reduce(
    (sum, { tracked, addresses }) => sum + tracked.length + addresses.length,
    0,
  );
  const starts = from.map((masters) => survivorsAmong(masters, election));
  const states = new Map<string, Masters>(starts.map((masters) => [keyOf(masters), masters]));
  const successors = new Map<string, string[]>();
  // The loop also visits the states that it adds.
  for (const [key, masters] of states) {
    if (states.size > maxStates) throw new UndecidedError();
    // A disturbed master may fall silent, but need not. So the search follows the moves that its silence
    // allows, but a state is at rest as soon as no move is forced.
    const forcedMoves = successorsOf(masters, election);
    const possibleMoves = successorsOf(masters, election, disturbedAmong(masters, election.failed));
    spend(election, workPerMove * (1 + possibleMoves.length));
    successors.set(key, forcedMoves.map(keyOf));
    for (const each of possibleMoves) states.set(keyOf(each), each);
  }
  if (!canAlwaysRest(successors)) throw new UndecidedError();
  return [...states].filter(([key]) => successors.get(key)?.length === 0).map(([, masters]) => masters);
}

/**
 * Returns the states in which the election can end after all servers have started. A service that starts at boot
 * may pass its check until a notify script has stopped it.
 */
export function settleAfterStart(election: Election): Masters[] {
  const { routers } = election;
  const atBoot = routers.map((router) => ({
    ...router,
    failsAsStandby: router.failsAsStandby.filter(({ lack }) => lack.kind !== 'service'),
  }));
  if (routers.every(({ failsAsStandby }) => failsAsStandby.length === 0)) return settle(election, [[]]);
  const early = settle({ ...election, routers: atBoot }, [[]]).map((masters) =>
    routers.filter((_, n) => masters.some((each) => each === atBoot[n])),
  );
  return settle(election, [[], ...early]);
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
    syncedWith(router, routers)[0] === router &&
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
  const holders = withAddress(address, masters).map(({ server }) => server);
  return [...new Set(holders)].sort();
}
