import { isIP } from 'node:net';
import { basename } from 'node:path/posix';
import type { OwnCluster, Configuration } from '../../../lab/own-cluster/cluster.ts';
import { sectionsOf } from '../../../lab/own-cluster/model/corosync.ts';
import { unicastServers } from '../../../lab/own-cluster/model/keepalived.ts';
import { managerOf } from '../../../lab/own-cluster/resources.ts';
import { isSameNode, nodeLists, shortName } from '../../../lab/own-cluster/nodes.ts';
import { pacemakerKinds, firstLineOf, valueOf, type Option } from '../../../lab/own-cluster/source.ts';
import { NoTwinError, plainWord, type Input } from '../basics/input.ts';
import { always } from '../basics/occasions.ts';
import { roles } from '../../../lab/results/hunts/hunt-steps.ts';

export interface Server {
  /** Its name in commands and reports: the host name in lower case, without the domain. */
  node: string;
  /** What uname -n prints. */
  host: string;
  /** The node name that the cluster manager uses. */
  member: string;
  /** Its entry in the nodelist of Corosync. */
  entry: Option[];
  configuration: Configuration;
}

/** The servers with DRBD come first. */
export type Servers = readonly [Server, Server, ...Server[]];

/** With more servers, a run would need too much memory and time. */
const maxServers = 5;
/** The kinds of file that only one server has to supply. */
const neededOnce = [...pacemakerKinds, 'versions', 'hostname'];

type ServersInput = Pick<Input, 'configuration' | 'mainFile' | 'addCaveat'>;

export function serversOf({ configurations }: OwnCluster, input: ServersInput): Servers {
  const { configuration } = input;
  ensureKeepalivedPair(configurations, input);
  const hosts = hostNames(input, namesOfFolders(configurations));
  const names = hosts.map((host) => shortName(host).replaceAll('_', '-').replace(/^\d/, 'n$&').slice(0, 29));
  const entries = sectionsOf(configuration.corosync, 'nodelist.node').map(({ options }) => options);
  const refersTo = (name: string, host: string): boolean =>
    name === host || (!hosts.includes(name) && isSameNode(name, host));
  const matching = hosts.map((host, n) => {
    const address = configuration.drbd?.resources[0]?.hosts[n]?.address;
    return entries.find((each) => each.some(({ value }) => value === address || refersTo(value, host)));
  });
  const unmatchedEntries = entries.filter((each) => !matching.includes(each));
  // A folder belongs to the server in its hostname file, or else to the longest name that it contains:
  // `nfs-2` also contains `nfs`.
  const matchScore = ({ folder, sources }: Configuration, host: string): number => {
    const hasHostName = sources.some(({ kind, text }) => kind === 'hostname' && refersTo(text.trim(), host));
    const isInFolderName = (name: string): boolean =>
      new RegExp(`(?<![a-z0-9])${name}(?![a-z0-9])`, 'i').test(folder);
    return (hasHostName ? 1000 : 0) + ([host, shortName(host)].find(isInFolderName)?.length ?? 0);
  };
  const serverAt = (n: number): Server => {
    const host = hosts[n] ?? '';
    const entry = matching[n] ?? unmatchedEntries.shift() ?? [];
    const member =
      entryName(entry) ?? configuration.cib?.nodes.find(({ name }) => refersTo(name, host))?.name ?? host;
    const own = configurations.find((files) =>
      hosts.every((other) => other === host || matchScore(files, other) < matchScore(files, host)),
    );
    const serverFiles = own ?? configurations[n] ?? configuration;
    for (const { file, kind } of serverFiles.sources) {
      const owner = configurations.find(({ folder }) => file.startsWith(`${folder}/`)) ?? serverFiles;
      const caveat = `The files of ${host} lack ${basename(file)}, so the twin gives it this one. Check that the real server has it.`;
      const isNeeded = !neededOnce.includes(kind) && (kind !== 'drbd' || n < 2);
      if (owner !== serverFiles && isNeeded)
        input.addCaveat(firstLineOf(file), caveat, {
          what: `files that ${host} got from another server`,
          when: always,
        });
    }
    return {
      node: `${names[n] ?? ''}${new Set(names).size < names.length ? `-${n + 1}` : ''}`,
      host,
      member: plainWord(member, 'the node name', input.mainFile),
      entry,
      configuration: serverFiles,
    };
  };
  return [serverAt(0), serverAt(1), ...hosts.slice(2).map((_, n) => serverAt(n + 2))];
}

/** keepalived has no list of nodes, so count its files and its unicast addresses. */
function ensureKeepalivedPair(
  configurations: readonly Configuration[],
  { configuration, mainFile }: ServersInput,
): void {
  if (managerOf(configuration) !== 'keepalived') return;
  const count = Math.max(
    configurations.length,
    ...configurations.map(({ keepalived }) => unicastServers(keepalived).length),
  );
  if (count > 2)
    throw new NoTwinError(
      mainFile,
      `this cluster has ${count} nodes`,
      'only twins with Pacemaker have more than two servers',
    );
}

export function entryName(entry: readonly Option[]): string | undefined {
  return [valueOf(entry, 'name'), valueOf(entry, 'ring0_addr')].find(
    (name) => name !== undefined && isIP(name) === 0,
  );
}

/**
 * Returns the names that the user has given to the servers outside their configuration: in a hostname file, or as
 * the name of a folder. Returns none unless each server has a name of its own.
 */
function namesOfFolders(configurations: readonly Configuration[]): string[] {
  const names = configurations.map(
    ({ folder, sources }) => sources.find(({ kind }) => kind === 'hostname')?.text.trim() ?? basename(folder),
  );
  // A scenario could not tell a server from the role of the same name.
  const isUsable = (name: string): boolean =>
    /^[a-z][a-z\d-]*(?:\.[a-z\d-]+){2,}$|^[a-z][a-z\d-]*$/i.test(name) &&
    !roles.some((role) => role === name.toLowerCase());
  return names.length > 1 && names.every(isUsable) && new Set(names.map(shortName)).size === names.length
    ? names
    : [];
}

function hostNames(
  { configuration, mainFile, addCaveat }: ServersInput,
  ofFolders: readonly string[],
): string[] {
  const lists = nodeLists(configuration);
  const entries = sectionsOf(configuration.corosync, 'nodelist.node');
  const [limit, rule] =
    configuration.cib === undefined
      ? [2, 'only twins with Pacemaker have more than two servers']
      : [maxServers, `a twin has two to ${maxServers} servers`];
  for (const list of [...lists, entries])
    if (list[0] !== undefined && (list.length < 2 || list.length > limit))
      throw new NoTwinError(
        list[0].at,
        list.length === 1 ? 'the second node is missing here' : `this cluster has ${list.length} nodes`,
        rule,
      );
  const replicas = configuration.drbd?.resources.find(({ hosts }) => hosts.length > 2);
  if (replicas !== undefined)
    throw new NoTwinError(
      replicas.at,
      `${replicas.name} is on ${replicas.hosts.length} nodes, which only DRBD 9 can do, and twins have DRBD 8.4`,
      'to test with two replicas, remove the other nodes in a copy of the files',
    );
  const [first = [], ...others] = [
    ...lists.map((list) => list.map(({ name }) => name)),
    entries.flatMap(({ options }) => entryName(options) ?? []),
    [...new Set(configuration.haresources?.map(({ node }) => node))],
  ].filter((list) => list.length > 0);
  if (first.length === 0 && ofFolders.length === Math.max(2, entries.length)) return [...ofFolders];
  const count = Math.max(2, first.length, entries.length, ...lists.map(({ length }) => length));
  if (count > limit) throw new NoTwinError(mainFile, `this cluster has ${count} nodes`, rule);
  const longest = others.find(({ length }) => length === count) ?? [];
  const known = [
    ...first,
    ...longest.filter((name) => !first.some((each) => isSameNode(each, name, [longest]))),
  ];
  const names = [...new Set([...known, ...Array.from({ length: count }, (_, n) => `server${n + 1}`)])]
    .slice(0, count)
    .map((name) => plainWord(name, 'the host name', mainFile));
  if (known.length < count)
    addCaveat(mainFile, `The files do not name all servers; the twin calls them ${names.join(' and ')}.`);
  return names;
}

export function serverNamed(servers: Servers, name: string | undefined): Server | undefined {
  return servers.find(({ host, member, node }) =>
    [host, member, node].some((each) => each.toLowerCase() === name?.toLowerCase()),
  );
}
