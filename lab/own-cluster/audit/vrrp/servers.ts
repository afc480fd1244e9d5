// The servers that take part in the election, as far as the user's files describe them.
import { memoised } from '../../../util/memoised.ts';
import { basename } from 'node:path/posix';
import { distinctBy } from '../../../util/distinct-by.ts';
import type { Configuration, OwnCluster } from '../../cluster.ts';
import { include, unevaluatedLine } from '../../formats/keepalived/includes.ts';
import { entriesOf, subjectOf, type Keepalived } from '../../model/keepalived.ts';
import { placeText, type Line, type Option } from '../../source.ts';
import { type Installed, installedIn } from './release.ts';
import { authenticationLine, routersOf, sharingAddressWith, type Router } from './routers.ts';
import type { Tracked } from './tracking.ts';

export interface Server extends Installed {
  name: string;
  keepalived: Keepalived;
  routers: Router[];
}

/** The name of the server that lab assumes if it has only one server's file. */
export const assumedPeer = 'its peer';

/** Returns the servers that have a keepalived.conf of their own. */
export const serversOf = memoised(findServers);

function findServers(cluster: OwnCluster): Server[] {
  const all = cluster.configurations.flatMap((configuration) => {
    const { keepalived } = configuration;
    if (keepalived === undefined || keepalived.instances.length === 0) return [];
    return {
      name: nameOf(configuration, keepalived),
      keepalived,
      installed: installedIn(configuration),
    };
  });
  // A folder without keepalived.conf has borrowed that of another.
  const distinct = distinctBy(all, ({ keepalived }) => keepalived.source.file);
  const hasUniqueNames = new Set(distinct.map(({ name }) => name)).size === distinct.length;
  return distinct.map(({ name: shortName, keepalived, installed }) => {
    const uniqueName = hasUniqueNames ? shortName : keepalived.source.file;
    const name = distinct.length === 1 ? 'this server' : uniqueName;
    const routers = routersOf(name, keepalived, installed).map((router) => withPasswordId(router, cluster));
    return { name, keepalived, routers, ...installed };
  });
}

/** Names a server after its host name, its folder, or its file, such as keepalived-ash.conf. */
function nameOf({ folder, sources }: Configuration, { source }: Keepalived): string {
  const hostName = sources.find(({ kind, file }) => kind === 'hostname' && file.startsWith(`${folder}/`));
  if (hostName !== undefined) return hostName.text.trim();
  if (folder !== source.file) return basename(folder);
  const rest = basename(folder).replace(/keepalived|\.(?:conf|sh)\b/g, '');
  return rest.replace(/^[._-]+|[._-]+$/g, '') || folder;
}

/** The passwords are masked by now, but it is known whether they differed. */
function withPasswordId(router: Router, { secrets = [] }: OwnCluster): Router {
  const line = authenticationLine(router.instance.options, 'auth_pass');
  if (line === undefined) return router;
  const secret = secrets.find(({ places }) => places.some(({ at }) => placeText(at) === placeText(line.at)));
  // Of three servers, two may still agree. The finding about differing secrets covers that case.
  return secret?.differs === true && secret.places.length === 2
    ? { ...router, passwordId: router.server }
    : router;
}

/**
 * Returns the routers of all servers. A single server gets a peer with the same settings, whose address is
 * unknown.
 */
export function routersInElection(servers: readonly Server[]): Router[] {
  const known = servers.flatMap(({ routers }) => routers);
  if (servers.length > 1)
    return servers.flatMap(({ routers }) =>
      routers.some((each) => checksOf(each).length > 0)
        ? routers
        : routers.map((each) => withChecksOfPeers(each, known)),
    );
  const copies = known.map((router) => ({
    ...router,
    server: assumedPeer,
    source: undefined,
    peers: router.peers.length === 0 ? [] : [router.source ?? 'unknown'],
  }));
  return [...known, ...copies];
}

const checksOf = ({ tracked }: Router): Tracked[] => tracked.filter(({ kind }) => kind !== 'interface');

/** If a server has no check at all, the checks of its peers show what can fail on it unnoticed. */
function withChecksOfPeers(router: Router, all: readonly Router[]): Router {
  const missing = sharingAddressWith(router, all)
    .flatMap(checksOf)
    .filter(({ ignoredBecause }) => ignoredBecause === undefined)
    .map((each): Tracked => ({ ...each, at: router.instance.at, ignoredBecause: 'only-on-peer' }));
  return { ...router, tracked: [...router.tracked, ...missing] };
}

/** Returns the entries of unicast_peer that may belong to a server whose file is missing. */
export function peersWithoutFile(servers: readonly Server[]): Option[] {
  if (servers.length < 2) return [];
  const routers = servers.flatMap((server) => server.routers);
  const sources = routers.map(({ source }) => source);
  const lists = [...Map.groupBy(routers, ({ addresses }) => addresses.toSorted().join()).values()].map(
    (same) => {
      const entries = same.flatMap(({ instance }) => entriesOf(instance.options, 'unicast_peer'));
      const unclaimed = [...Map.groupBy(entries, subjectOf)].filter(
        ([address]) => !sources.includes(address),
      );
      const unnamedServers = same.filter(({ source }) => source === undefined).length;
      return unclaimed.length > unnamedServers
        ? unclaimed.map(([value, [first]]) => ({ ...first, value }))
        : [];
    },
  );
  return lists.find((list) => list.length > 0) ?? [];
}

/** Matches the lines that cannot change the election, even if their value is made up. */
const irrelevantLine = /^\s*(?:auth_pass|router_id|notif\w+|smtp_\w+|script)\b|@/;

/** Returns a line whose meaning lab does not know. Other rules report such lines as not checked. */
export function unknownLine(servers: readonly Server[], cluster: OwnCluster): Line | undefined {
  const placeholders = new Set(cluster.placeholders.map(({ at }) => placeText(at)));
  // `lab collect` follows wildcards, so one without a match has none on the server either.
  const isCollected = cluster.configurations.every(({ sources }) =>
    sources.some(({ kind }) => kind === 'hostname'),
  );
  const isUnknown = ({ text, at }: Line): boolean => {
    if (unevaluatedLine.test(text)) return true;
    if (include.test(text)) return !(isCollected && /^[^{]*\*[^{]*$/.test(text));
    return placeholders.has(placeText(at)) && !irrelevantLine.test(text);
  };
  return servers.flatMap(({ keepalived }) => keepalived.lines).find(isUnknown);
}
