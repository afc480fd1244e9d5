// Starts all servers, and lets each server, check and interface fail and recover in turn.
import { distinctBy } from '../../../util/distinct-by.ts';
import { checkScriptOf, type CheckScript } from './check-scripts.ts';
import {
  failedWhile,
  holdersOf,
  settle,
  settleAfterRecovery,
  settleAfterStart,
  type Election,
  type Masters,
  type Part,
} from './election.ts';
import { sharingAddressWith, syncedWith, type Router } from './routers.ts';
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

/** About a second of work. The usual cluster needs a thousandth of it. */
const maxWork = 3_000_000;

/** What all trials have in common. */
interface Setting {
  servers: readonly Server[];
  budget: Election['budget'] & object;
  /** The titles of the checks that keepalived runs. */
  running: ReadonlySet<string>;
}

/** @throws UndecidedError */
export function simulate(servers: readonly Server[]): Simulation {
  const budget = { left: maxWork };
  const running = new Set(runningChecks(servers.flatMap(({ routers }) => routers)).map(titleOf));
  const starts = independentSets(routersInElection(servers)).map((routers) => ({
    routers,
    states: settleAfterStart({ routers, failed: [], budget }),
  }));
  const trials = servers.flatMap((server) =>
    starts.flatMap(({ routers, states }) =>
      partsOf(server, routers).flatMap((part) =>
        states.map((before) => trialOf(part, before, routers, { servers, budget, running })),
      ),
    ),
  );
  return { starts, trials };
}

function independentSets(routers: readonly Router[]): Router[][] {
  const placed = new Set<Router>();
  return routers.flatMap((first) => {
    if (placed.has(first)) return [];
    const set = new Set([first]);
    // The loop also visits the routers that it adds.
    for (const router of set) {
      placed.add(router);
      for (const each of [...syncedWith(router, routers), ...sharingAddressWith(router, routers)])
        set.add(each);
    }
    return [routers.filter((each) => set.has(each))];
  });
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
  return distinctBy(parts, titleOf);
}

/** The assumed peer has the scripts of the only server. */
export function scriptOf(part: Part, servers: readonly Server[]): CheckScript | undefined {
  const server = part.server === assumedPeer ? servers[0] : servers.find(({ name }) => name === part.server);
  return server !== undefined && part.kind === 'check' ? checkScriptOf(server, part.name) : undefined;
}

/** keepalived runs a check only if some instance makes use of it. */
function runningChecks(routers: readonly Router[]): Part[] {
  return routers.flatMap(({ server, tracked }) =>
    tracked
      .filter(({ kind, ignoredBecause }) => kind === 'check' && ignoredBecause === undefined)
      .map(({ kind, name }) => ({ server, kind, name })),
  );
}

function trialOf(part: Part, before: Masters, routers: readonly Router[], setting: Setting): Trial {
  const { servers, budget, running } = setting;
  const script = scriptOf(part, servers);
  const stopsServer = script?.stopsKeepalived === true && running.has(titleOf(part));
  const failed: Part = stopsServer ? { server: part.server, kind: 'server', name: part.server } : part;
  const after = settle({ routers, budget, failed: [failed] }, [before]);
  const recovered = settleAfterRecovery({ routers, budget, failed: [] }, after, failed);
  const isMaster = new Set(before);
  const standbys = routers.filter((each) => each.server !== part.server && !isMaster.has(each));
  const certain = new Set(failedWhile(before, { routers, failed: [] }).map(titleOf));
  const standbyChecks = runningChecks(standbys).filter(
    (each) => !certain.has(titleOf(each)) && scriptOf(each, servers)?.mayFailOnStandby,
  );
  const afterWithStandbyChecks =
    standbyChecks.length === 0
      ? after
      : settle({ routers, budget, failed: [failed, ...standbyChecks] }, [before]);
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
export function affectedBy({ part, before }: Trial, among: Masters = before): Router[] {
  const isAffected = (router: Router): boolean =>
    part.kind === 'server' ||
    (part.kind === 'interface' && router.interface === part.name) ||
    router.tracked.some(({ kind, name }) => kind === part.kind && name === part.name);
  return among.filter((router) => router.server === part.server && isAffected(router));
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
