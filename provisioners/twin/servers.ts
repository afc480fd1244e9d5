import { isIP } from 'node:net';
import type { Cluster, Configuration } from '../../lab/own-cluster/cluster.ts';
import { sectionsOf } from '../../lab/own-cluster/formats/corosync.ts';
import { isSameNode, nodeLists, shortName } from '../../lab/own-cluster/nodes.ts';
import { valueOf, type Option } from '../../lab/own-cluster/source.ts';
import { NoTwinError, plainWord, type Input } from './input.ts';

export interface Server {
  /** Its name in commands and reports: the host name in lower case, without the domain. */
  node: string;
  /** What uname -n prints. */
  host: string;
  /** Its name for the cluster manager. */
  member: string;
  /** Its entry in the nodelist of Corosync. */
  entry: Option[];
  configuration: Configuration;
}

export type Servers = readonly [Server, Server];

export function serversOf({ configurations }: Cluster, input: Input): Servers {
  const { configuration } = input;
  const hosts = hostNames(input);
  const shorts = hosts.map((host) => shortName(host).replaceAll('_', '-').replace(/^\d/, 'n$&').slice(0, 29));
  const entries = sectionsOf(configuration.corosync, 'nodelist.node').map(({ options }) => options);
  const fits = (name: string, host: string): boolean =>
    name === host || (!hosts.includes(name) && isSameNode(name, host));
  const serverAt = (n: number): Server => {
    const host = hosts[n] ?? '';
    const address = configuration.drbd?.resources[0]?.hosts[n]?.address;
    const entry =
      entries.find((each) => each.some(({ value }) => value === address || fits(value, host))) ??
      entries[n] ??
      [];
    const member =
      entryName(entry) ?? configuration.cib?.nodes.find(({ name }) => fits(name, host))?.name ?? host;
    const own = configurations.find(
      ({ folder, sources }) =>
        new RegExp(`(?<![a-z0-9])${shortName(host)}(?![a-z0-9])`, 'i').test(folder) ||
        sources.some(({ kind, text }) => kind === 'hostname' && fits(text.trim(), host)),
    );
    return {
      node: `${shorts[n] ?? ''}${shorts[0] === shorts[1] ? `-${n + 1}` : ''}`,
      host,
      member: plainWord(member, 'the node name', input.start),
      entry,
      configuration: own ?? configurations[n] ?? configuration,
    };
  };
  return [serverAt(0), serverAt(1)];
}

export function entryName(entry: readonly Option[]): string | undefined {
  return [valueOf(entry, 'name'), valueOf(entry, 'ring0_addr')].find(
    (name) => name !== undefined && isIP(name) === 0,
  );
}

function hostNames({ configuration, start, standIn }: Input): string[] {
  const lists = nodeLists(configuration);
  const entries = sectionsOf(configuration.corosync, 'nodelist.node');
  for (const list of [...lists, entries])
    if (list[0] !== undefined && list.length !== 2)
      throw new NoTwinError(
        list[0].at,
        list.length === 1 ? 'the second node is missing here' : `this cluster has ${list.length} nodes`,
        'a twin has two servers',
      );
  const known = lists[0]?.map(({ name }) => name) ?? [
    ...new Set([
      ...entries.flatMap(({ options }) => entryName(options) ?? []),
      ...(configuration.haresources ?? []).map(({ node }) => node),
    ]),
  ];
  if (known.length > 2)
    throw new NoTwinError(start, `this cluster has ${known.length} nodes`, 'a twin has two servers');
  const names = [...new Set([...known, 'server1', 'server2'])]
    .slice(0, 2)
    .map((name) => plainWord(name, 'the host name', start));
  if (known.length < 2)
    standIn(start, `The files do not name both servers; they are called ${names.join(' and ')}.`);
  return names;
}

/** Finds a server by any of its names. */
export function serverNamed(servers: Servers, name: string | undefined): Server | undefined {
  return servers.find(({ host, member, node }) =>
    [host, member, node].some((each) => each.toLowerCase() === name?.toLowerCase()),
  );
}
