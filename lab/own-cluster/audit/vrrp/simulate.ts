// Starts all servers, and lets each server, check and interface fail and recover in turn.
import { groupBy } from '../../../util/group-by.ts';
import { checkScriptOf, type CheckScript } from './check-scripts.ts';
import { holdersOf, settle, settleAfterRecovery, type Masters, type Part } from './election.ts';
import { shareAddress, syncedWith, type Router } from './routers.ts';
import { assumedPeer, routersInElection, type Server } from './servers.ts';

/** One failure, from one of the states in which the healthy cluster can be. */
export interface Trial {
  /** The routers that can affect each other. Other routers have trials of their own. */
  routers: readonly Router[];
  part: Part;
  /** Set if the part is a check. */
  script: CheckScript | undefined;
  /** What fails in effect: the server, if its check stops keepalived. */
  failed: Part;
  before: Masters;
  after: Masters[];
  recovered: Masters[];
  /** The checks of the other servers that may fail because those are not master. */
  standbyChecks: Part[];
  /** The result if they do. */
  afterWithStandbyChecks: Masters[];
}

export interface Simulation {
  /** For each set of routers that can affect each other, the states after a start in any order. */
  starts: { routers: readonly Router[]; states: Masters[] }[];
  trials: Trial[];
}

/** @throws UndecidedError */
export function simulate(servers: readonly Server[]): Simulation {
  const starts = independentSets(routersInElection(servers)).map((routers) => ({
    routers,
    states: settle({ routers, failed: [] }, [[]]),
  }));
  const trials = servers.flatMap((server) =>
    starts.flatMap(({ routers, states }) =>
      partsOf(server, routers).flatMap((part) =>
        states.map((before) => trialOf(part, before, routers, servers)),
      ),
    ),
  );
  return { starts, trials };
}

function independentSets(routers: readonly Router[]): Router[][] {
  let sets: Router[][] = [];
  for (const router of routers) {
    const synced = syncedWith(router, routers);
    const joined = sets.filter((set) =>
      set.some((each) => shareAddress(each, router) || synced.includes(each)),
    );
    sets = [...sets.filter((set) => !joined.includes(set)), [...joined.flat(), router]];
  }
  return sets;
}

export const titleOf = ({ server, kind, name }: Part): string =>
  kind === 'server' ? server : `${kind} ${name} on ${server}`;

/** Returns a clause such as `the check web fails on ash`. */
export const failureOf = ({ server, kind, name }: Part): string =>
  kind === 'server' ? `${server} fails` : `the ${kind} ${name} fails on ${server}`;

function partsOf({ name: server }: Server, routers: readonly Router[]): Part[] {
  const parts = routers
    .filter((router) => router.server === server)
    .flatMap((router): Part[] => [
      { server, kind: 'server', name: server },
      ...router.tracked.map(({ kind, name }) => ({ server, kind, name })),
      ...(router.interface === undefined
        ? []
        : [{ server, kind: 'interface' as const, name: router.interface }]),
    ]);
  return [...groupBy(parts, titleOf).values()].map(([first]) => first);
}

/** The assumed peer has the scripts of the only server. */
export function scriptOf(part: Part, servers: readonly Server[]): CheckScript | undefined {
  const server = part.server === assumedPeer ? servers[0] : servers.find(({ name }) => name === part.server);
  return server !== undefined && part.kind === 'check'
    ? checkScriptOf(server.keepalived, part.name)
    : undefined;
}

/** keepalived runs a check only if some instance makes use of it. */
function runningChecks(routers: readonly Router[]): Part[] {
  return routers.flatMap(({ server, tracked }) =>
    tracked
      .filter(({ kind, ignoredBecause }) => kind === 'check' && ignoredBecause === undefined)
      .map(({ kind, name }) => ({ server, kind, name })),
  );
}

function trialOf(part: Part, before: Masters, routers: readonly Router[], servers: readonly Server[]): Trial {
  const script = scriptOf(part, servers);
  const isRunning = runningChecks(servers.flatMap((each) => each.routers))
    .map(titleOf)
    .includes(titleOf(part));
  const stopsServer = script?.stopsKeepalived === true && isRunning;
  const failed: Part = stopsServer ? { server: part.server, kind: 'server', name: part.server } : part;
  const after = settle({ routers, failed: [failed] }, [before]);
  const recovered = settleAfterRecovery({ routers, failed: [] }, after, failed);
  const standbys = routers.filter((each) => each.server !== part.server && !before.includes(each));
  const standbyChecks = runningChecks(standbys).filter((each) => scriptOf(each, servers)?.mayFailOnStandby);
  const afterWithStandbyChecks = settle({ routers, failed: [failed, ...standbyChecks] }, [before]);
  return { routers, part, script, failed, before, after, recovered, standbyChecks, afterWithStandbyChecks };
}

export function addressesOf(routers: readonly Router[]): string[] {
  return [...new Set(routers.flatMap(({ addresses }) => addresses))];
}

/** Returns true if, in one of these states, no other server than `server` holds the address. */
export function mayNotMove(address: string, server: string, states: readonly Masters[]): boolean {
  return states.some((masters) => holdersOf(address, masters).every((holder) => holder === server));
}

/**
 * Returns the routers of the failing server that were master, and whose addresses should move because of the
 * failure.
 */
export function affectedBy({ part, before }: Trial): Router[] {
  const isAffected = (router: Router): boolean =>
    part.kind === 'server' ||
    (part.kind === 'interface' && router.interface === part.name) ||
    router.tracked.some(({ kind, name }) => kind === part.kind && name === part.name);
  return before.filter((router) => router.server === part.server && isAffected(router));
}

/** Returns true if the result depends on the priority of the assumed peer, which is unknown. */
export function dependsOnAssumedPeer(trial: Trial, router: Router): boolean {
  const { routers, part, failed } = trial;
  if (failed.kind === 'server' || !routers.some(({ server }) => server === assumedPeer)) return false;
  const members = syncedWith(router, routers);
  const weights = members
    .flatMap(({ tracked }) => tracked)
    .filter((each) => each.kind === part.kind && each.name === part.name && each.ignoredBecause === undefined)
    .map(({ weight }) => weight);
  return weights.length > 0 && !weights.includes(0) && members.every(({ preempts }) => preempts);
}
