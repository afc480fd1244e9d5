// Finds out whether the given files belong to more than one cluster, such as production and staging.
import { basename, dirname } from 'node:path/posix';
import { UsageError } from '../../util/errors.ts';
import { isScript, oneClusterHint } from '../input/choose-sources.ts';
import { backupPath, hasNonstandardName } from '../file-names.ts';
import type { Configuration } from '../cluster.ts';
import { wordsOf } from '../model/heartbeat.ts';
import { readPcsScript } from '../formats/pcs/read.ts';
import { hasPlaceholder } from '../placeholders.ts';
import {
  areKeepalivedPeers,
  keepalivedServerFiles,
  haveCommonAddresses,
} from '../input/keepalived-servers.ts';
import {
  clusterMembersOf,
  isSameNode,
  membersOn,
  isSameMachine,
  nodeLists,
  type NamedNode,
} from '../nodes.ts';
import { paramsOf, resourcesOf } from '../resources.ts';
import { sourcesOf, valueOf, unreadable, type Kind, type Place, type Source } from '../source.ts';

/** The names of the files or folders of each cluster. */
type Clusters = string[][];

/** @throws UsageError if the files describe several clusters */
export function ensureNoSecondCluster(
  configurations: readonly Configuration[],
  sources: readonly Source[],
): void {
  const clusters = [
    byFoldersWithServers(configurations, sources),
    byRepeatedServers(configurations),
    byVirtualAddress(configurations),
    byServiceAddress(configurations),
    byMembers(configurations, sources),
  ].find(({ length }) => length > 1);
  if (clusters === undefined) return;
  const found = clusters.map((names) => names.join(' and ')).join('; ');
  throw new UsageError(
    `these are the files of ${clusters.length} different clusters: ${found}`,
    oneClusterHint,
  );
}

/** Groups the items that are linked, directly or through others. */
function linkedSets<T>(items: readonly T[], areLinked: (one: T, other: T) => boolean): T[][] {
  let sets: T[][] = [];
  for (const item of items) {
    const linked = sets.filter((set) => set.some((each) => areLinked(each, item)));
    sets = [...sets.filter((set) => !linked.includes(set)), [...linked.flat(), item]];
  }
  return sets;
}

function byVirtualAddress(configurations: readonly Configuration[]): Clusters {
  const files = configurations.flatMap(({ keepalived }) => (keepalived?.instances.length ? keepalived : []));
  return linkedSets(files, areKeepalivedPeers).map((set) => [
    ...new Set(set.map(({ source }) => source.file)),
  ]);
}

/** A folder with the files of several servers is a cluster, although it seemed to be a server. */
function byFoldersWithServers(
  configurations: readonly Configuration[],
  sources: readonly Source[],
): Clusters {
  const hasServers = ({ folder, keepalived }: Configuration): boolean =>
    keepalived !== undefined &&
    (hasNonstandardName(keepalived.source) || keepalived.source.path !== undefined) &&
    keepalivedServerFiles(sources.filter(({ file }) => file.startsWith(`${folder}/`))).length > 1;
  return configurations.some(hasServers) ? configurations.map(({ folder }) => [folder]) : [];
}

/**
 * No cluster has the same servers twice, as in production/lb1, production/lb2, staging/lb1 and staging/lb2.
 * Folders with several servers each also repeat them if they have the same priorities.
 */
function byRepeatedServers(configurations: readonly Configuration[]): Clusters {
  const groups = [...Map.groupBy(configurations, ({ folder }) => dirname(folder)).values()];
  const nameOf = ({ folder }: Configuration): string => basename(folder);
  const priorityOf = ({ keepalived }: Configuration) =>
    valueOf(keepalived?.instances[0]?.options, 'priority');
  const areRepeated = (keyOf: (server: Configuration) => string | undefined): boolean => {
    const lists = groups.map((group) => [...new Set(group.flatMap((each) => keyOf(each) ?? []))].sort());
    return lists.every((keys) => keys.length > 1 && keys.join() === lists[0]?.join());
  };
  return areRepeated(nameOf) || areRepeated(priorityOf)
    ? groups.map((group) => group.map(({ folder }) => folder))
    : [];
}

/** All servers of Pacemaker or heartbeat have the same addresses. In a server's own folder, another is a typo. */
function byServiceAddress(configurations: readonly Configuration[]): Clusters {
  const isOfServer = (each: Configuration): boolean =>
    sourcesOf(each, 'hostname').length > 0 ||
    clusterMembersOf(each).some(({ name }) => isSameNode(name, basename(each.folder)));
  const addressesOf = (each: Configuration): string[] =>
    paramsOf(each, 'address', 'ip').map(({ value }) => value);
  const managed = configurations.filter(
    (each) => (each.cib ?? each.haresources) && addressesOf(each).length > 0,
  );
  const areLinked = (one: Configuration, other: Configuration): boolean =>
    (isOfServer(one) && isOfServer(other)) ||
    addressesOf(one).some((each) => addressesOf(other).includes(each));
  return linkedSets(managed, areLinked).map((set) => set.map(({ folder }) => folder));
}

interface Members {
  file: string;
  nodes: string[];
}

/** Files that name different nodes are of different clusters, unless the cluster's own files merely disagree. */
function byMembers([first]: readonly Configuration[], sources: readonly Source[]): Clusters {
  if (first === undefined) return [];
  const alternatives = sources
    .filter((each) => !backupPath.test(each.file))
    .flatMap((each) => membersIn(each, sources));
  const byKind = [...Map.groupBy(alternatives, ({ kind }) => kind).values()];
  const sets = [...byKind, ofBothManagers(first), ofForeignDrbd(first)].map((lists) =>
    linkedSets(
      lists.filter(({ nodes }) => nodes.length > 1 && !nodes.some(hasPlaceholder)),
      (one, other) => one.nodes.some((a) => other.nodes.some((b) => isSameNode(a, b))),
    ),
  );
  return (sets.find(({ length }) => length > 1) ?? []).map((set) => [
    ...new Set(set.map(({ file }) => file)),
  ]);
}

const nodeLines: Partial<Record<Kind, RegExp>> = {
  'ha.cf': /(?<=^[ \t]*node[ \t]+)[^#\n]+/gm,
  corosync: /(?<=^[ \t]*name:[ \t]*)[\w.-]+/gm,
  crmsh: /(?<=^node (?:\d+: |\$id=\S+ )?)[a-z][\w.-]*/gim,
};

/** Returns the nodes that a file names, unless a file with the standard name plainly is the one in use. */
function membersIn(source: Source, all: readonly Source[]): (Members & { kind: Kind }) | [] {
  const { file, kind, text } = source;
  if (all.some((each) => each.kind === kind && !hasNonstandardName(each) && !isScript(each))) return [];
  if (kind === 'pcs')
    return { file, kind, nodes: readPcsScript(source).setup?.nodes.map(({ name }) => name) ?? [] };
  const pattern = nodeLines[kind];
  return pattern === undefined
    ? []
    : { file, kind, nodes: (text.match(pattern) ?? []).flatMap((line) => line.trim().split(/\s+/)) };
}

const asMembers = (nodes: readonly { name: string; at: Place }[]): Members => ({
  file: nodes[0]?.at.file ?? '',
  nodes: nodes.map(({ name }) => name),
});

function ofBothManagers(configuration: Configuration): Members[] {
  const { haresources, corosync, cib } = configuration;
  if (haresources === undefined || (corosync ?? cib?.impliedCorosync) === undefined) return [];
  const ofHeartbeat = wordsOf(configuration.haCf, 'node').map(({ value, at }) => ({ name: value, at }));
  return [ofHeartbeat, clusterMembersOf({ ...configuration, haCf: undefined })].map(asMembers);
}

/** Returns the nodes of the cluster, and the hosts of each DRBD resource that lies apart and that it does not use. */
function ofForeignDrbd(configuration: Configuration): Members[] {
  const members = clusterMembersOf(configuration);
  const params = resourcesOf(configuration)
    .flatMap((each) => [each, ...(each.ownScript?.storage ?? [])])
    .flatMap((each) => each.params);
  const topOf = (file = ''): string => /^(?!etc\/|drbd)[^/]+(?=\/)/.exec(file)?.[0] ?? '';
  const foreign = (configuration.drbd?.resources ?? []).filter(
    ({ name, hosts, at }) =>
      ![topOf(members[0]?.at.file), ''].includes(topOf(at.file)) &&
      !params.some(({ value }) => value === name) &&
      hosts.every((host) => membersOn(members, host, hosts).length === 0),
  );
  return [members, ...foreign.map(({ hosts }) => hosts)].map(asMembers);
}

/**
 * @throws UsageError if the files describe several clusters, or if they name just one server and are not a
 *   template
 */
export function ensureOneCluster(configurations: readonly Configuration[], isTemplate: boolean): void {
  const lists = configurations.flatMap(nodeLists);
  for (const { name, at } of lists.flat())
    if (!/^[A-Za-z0-9][\w.-]{0,63}$/.test(name))
      throw unreadable(
        at,
        `Linux does not allow the host name '${name}'`,
        'use up to 64 letters, digits, dots and hyphens, as uname -n prints them',
      );
  const clusters: NamedNode[][] = [];
  const seen: NamedNode[] = [];
  for (const list of lists) {
    if (!seen.some((known) => list.some((node) => isSameMachine(node, known)))) clusters.push(list);
    seen.push(...list);
  }
  const found = clusters.map(
    (nodes) => `${nodes.map(({ name }) => name).join(' and ')} (${nodes[0]?.at.file ?? ''})`,
  );
  // If there is only one configuration, the finding unknown-node reports the mismatch instead.
  if (clusters.length > 1 && configurations.length > 1)
    throw new UsageError(
      `these are the files of ${clusters.length} different clusters: ${found.join('; ')}`,
      oneClusterHint,
    );
  const names = new Set(
    configurations.flatMap(({ corosync }) => valueOf(corosync?.options, 'totem.cluster_name') ?? []),
  );
  const maxServers = Math.max(2, ...lists.map((nodes) => nodes.length));
  // keepalived has no list of nodes, so any number of servers can share an address.
  const shareAddresses = haveCommonAddresses(configurations.map(({ keepalived }) => keepalived));
  if (names.size > 1 || (configurations.length > maxServers && !shareAddresses))
    throw new UsageError(
      `these folders have the files of different clusters: ${configurations.map(({ folder }) => folder).join(', ')}`,
      oneClusterHint,
    );
  const [first, ...rest] = lists.flat();
  const hasAutojoin = configurations.some(({ haCf }) => (valueOf(haCf, 'autojoin') ?? 'none') !== 'none');
  if (first !== undefined && rest.every(({ name }) => name === first.name) && !hasAutojoin && !isTemplate)
    throw unreadable(first.at, `a node is missing: found only ${first.name}`, 'name both servers');
}
