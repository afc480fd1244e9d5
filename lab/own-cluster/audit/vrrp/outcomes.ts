// Puts the result of the simulation into words.
import { listed } from '../../../util/text/counted.ts';
import type { OwnCluster } from '../../cluster.ts';
import type { AuditFinding } from '../finding.ts';
import { obstacleBetween } from './adverts.ts';
import { auditElection } from './audit-election.ts';
import { rivalsOf } from './causes.ts';
import { holdersOf, type Masters } from './election.ts';
import { withAddress } from './routers.ts';
import { scriptOfDefaultUser } from './script-calls.ts';
import { assumedPeer, serversOf, type Server } from './servers.ts';
import {
  addressesOf,
  affectedBy,
  dependsOnAssumedPeer,
  titleOf,
  type Simulation,
  type Trial,
} from './simulate.ts';
import { unwatchedProgramOf } from '../unwatched-service.ts';

type Row = readonly [label: string, text: string];

/** What happens to one address. Addresses with the same fate are listed together. */
interface Fate {
  address: string;
  /** The words before and after the addresses. */
  opening: string;
  ending: string;
}

const maxAddresses = 6;

/** Returns what keepalived does after each failure; nothing for a cluster without keepalived. */
export function electionOutcomes(cluster: OwnCluster): Row[] {
  const { simulation, findings, whyNotSimulated } = auditElection(cluster);
  if (whyNotSimulated !== undefined) return [['unknown', whyNotSimulated]];
  if (simulation === undefined) return [];
  const hasMaster = simulation.trials.some(({ before }) => before.length > 0);
  const failures = [...Map.groupBy(simulation.trials, ({ part }) => titleOf(part))].flatMap(
    ([title, trials]): Row[] => {
      const fates = [...new Set(trials.map(({ routers }) => routers))].flatMap((routers) => {
        const own = trials.filter((trial) => trial.routers === routers);
        return addressesOf(routers).flatMap((each) => fateOf(each, own));
      });
      if (fates.length > 0) return [[title, `${conditionOf(trials[0])}${textOf(fates)}`]];
      return trials[0].part.kind === 'server' && hasMaster ? [[title, 'nothing has to move']] : [];
    },
  );
  const servers = serversOf(cluster);
  return [
    ...startRows(simulation),
    ...failures,
    ...unwatchedRows(cluster),
    ...caveats(servers, findings),
    ...assumptions(simulation, servers),
  ];
}

/** A takeover is promised only for a check that is known to work. */
function conditionOf({ script }: Trial): string {
  const isUnknown = script?.isMissing === true || script?.defect?.effect === 'unknown';
  if (isUnknown) return 'not checked; if the check works, ';
  return script?.defect?.effect === 'fails-on-debian' ? 'if the check works on your system, ' : '';
}

function unwatchedRows(cluster: OwnCluster): Row[] {
  const program = unwatchedProgramOf(cluster);
  return program === undefined ? [] : [[program, 'nothing takes over, because no check watches it']];
}

/** Returns why clients may not be served, although a server holds the address. */
function caveats(servers: readonly Server[], findings: readonly AuditFinding[]): Row[] {
  const texts = [...Map.groupBy(servers, (server) => listed(droppedBy(server), maxAddresses))]
    .filter(([addresses]) => addresses !== '')
    .map(
      ([addresses, same]) =>
        `the firewall of ${same.map(({ name }) => name).join(' and ')} drops all packets to ${addresses}`,
    );
  const ids = new Set(
    findings.flatMap(({ id, severity }) =>
      severity === 'serious' && /^(?:never-demoted|script-not-run)$/.test(id) ? id : [],
    ),
  );
  if (ids.size > 0) texts.push(`the service does not always follow the address; see ${[...ids].join(', ')}`);
  return texts.length === 0 ? [] : [['but', texts.join('; ')]];
}

const droppedBy = ({ routers }: Server): string[] =>
  addressesOf(routers.filter(({ dropsTraffic }) => dropsTraffic));

const hasAssumedPeer = ({ starts }: Simulation): boolean =>
  starts.some(({ routers }) => routers.some(({ server }) => server === assumedPeer));

function startRows(simulation: Simulation): Row[] {
  if (hasAssumedPeer(simulation)) return [];
  const fates = simulation.starts.flatMap(({ routers, states }) =>
    addressesOf(routers).map((address) => ({
      address,
      opening: holdersText(holderSets(address, states), 'holds'),
      ending: holderSets(address, states).length > 1 ? ', depending on timing' : '',
    })),
  );
  return [['nothing', textOf(fates)]];
}

function assumptions(simulation: Simulation, servers: readonly Server[]): Row[] {
  const checks = [
    ...new Set(simulation.trials.flatMap(({ standbyChecks }) => standbyChecks.map(({ name }) => name))),
  ];
  const needsDefaultUser = servers.some(({ keepalived }) => scriptOfDefaultUser(keepalived) !== undefined);
  const [release] = simulation.starts.flatMap(({ routers }) =>
    routers.flatMap((router) =>
      rivalsOf(router, routers).flatMap((rival) => obstacleBetween(rival, router)?.acceptedSince ?? []),
    ),
  );
  const scripts = servers.flatMap(({ keepalived }) =>
    keepalived.calls.flatMap(({ option, scripts: [own] }) =>
      option.name === 'script' && own?.at === option.at ? own.text : [],
    ),
  );
  const assumed = [
    ...(hasAssumedPeer(simulation) ? ['the peer, whose file lab has not read, has matching settings'] : []),
    ...(checks.length > 0 ? [`a standby passes ${listed(checks)}`] : []),
    ...(scripts.length > 0 ? [`keepalived may execute ${listed([...new Set(scripts)])}`] : []),
    ...(needsDefaultUser ? ['the user keepalived_script exists; without it, no script runs'] : []),
    ...(release === undefined ? [] : [`keepalived is older than ${release}`]),
  ];
  return assumed.length === 0 ? [] : [['assuming', assumed.join('; ')]];
}

function textOf(fates: readonly Fate[]): string {
  return [...Map.groupBy(fates, ({ opening, ending }) => opening + ending).values()]
    .map((same) => {
      const addresses = same.map(({ address }) => address);
      return `${same[0].opening} ${listed(addresses, maxAddresses)}${same[0].ending}`;
    })
    .join('; ');
}

/** Returns the different sets of servers that can hold an address. */
function holderSets(address: string, states: readonly Masters[]): string[][] {
  const sets = states.map((masters) => holdersOf(address, masters));
  return [...Map.groupBy(sets, (each) => each.join())]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([, [first]]) => first);
}

/** @param verb what a single server does, e.g. `takes over` */
function holdersText(sets: readonly string[][], verb: string): string {
  if (sets.every((set) => set.length === 1)) return `${sets.flat().join(' or ')} ${verb}`;
  return sets
    .map((set) =>
      set.length > 1 ? `${set.join(' and ')} together hold` : `${set[0] ?? 'no server'} ${verb}`,
    )
    .join(', or ');
}

/** Returns nothing if the failure has nothing to do with the address. */
function fateOf(address: string, all: readonly Trial[]): Fate | [] {
  const affected = (trial: Trial) => affectedBy(trial, withAddress(address, trial.before))[0];
  const changes = ({ before, after }: Trial): boolean => holderSets(address, [before, ...after]).length > 1;
  const trials = all.filter((trial) => affected(trial) !== undefined || changes(trial));
  const [first] = trials;
  if (first === undefined) return [];
  const { server } = first.part;
  const router = affected(first);
  if (router !== undefined && dependsOnAssumedPeer(first, router))
    return { address, opening: 'the priority of its peer decides who holds', ending: '' };
  const after = holderSets(
    address,
    trials.flatMap((trial) => trial.after),
  );
  const stays = (set: readonly string[]): boolean => set.join() === server;
  if (after.every(stays)) return { address, opening: `nothing takes over: ${server} keeps`, ending: '' };
  const verb = after.some(stays) ? 'holds' : 'takes over';
  const timing = after.length > 1 ? ', depending on timing' : '';
  return {
    address,
    opening: holdersText(after, verb),
    ending: `${timing}; ${recoveryText(address, first, trials)}`,
  };
}

function recoveryText(address: string, { part, routers }: Trial, trials: readonly Trial[]): string {
  const recovers = part.kind === 'server' ? 'it returns' : `the ${part.kind} recovers`;
  const sets = holderSets(
    address,
    trials.flatMap(({ recovered }) => recovered),
  );
  const peer = routers.find(({ server, addresses }) => server === assumedPeer && addresses.includes(address));
  if (peer?.preempts === true) return `the priorities decide when ${recovers}`;
  if (sets.some((set) => set.length > 1)) return `several servers can be master when ${recovers}`;
  const returns = sets.map((set) => set.includes(part.server));
  if (returns.every(Boolean)) return `${part.server} takes over again when ${recovers}`;
  if (returns.some(Boolean)) return `${part.server} may take over again when ${recovers}`;
  return `nothing moves back when ${recovers}`;
}
