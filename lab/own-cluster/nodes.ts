import { isIP } from 'node:net';
import type { Configuration, OwnCluster } from './cluster.ts';
import { sectionsOf } from './model/corosync.ts';
import type { Host } from './model/drbd.ts';
import { wordsOf } from './model/heartbeat.ts';
import { optionOf, valueOf, type Place } from './source.ts';
import { hasPlaceholder } from './placeholders.ts';
import { memoised } from '../util/memoised.ts';

export interface NamedNode {
  name: string;
  /** The node's addresses, if the file that names the node also lists them. */
  addresses: readonly string[];
  at: Place;
}

const asNode = ({ name, address, at }: Host): NamedNode => ({ name, addresses: [address], at });

/**
 * Returns every list of nodes in the files. DRBD's lists come first, because they must have the exact host
 * names.
 */
export const nodeLists = memoised(({ drbd, haCf, corosync, cib }: Configuration): readonly NamedNode[][] => {
  return [
    ...(drbd?.resources ?? []).map(({ hosts }) => hosts.map(asNode)),
    wordsOf(haCf, 'node').map(({ value, at }) => ({ name: value, addresses: [], at })),
    cib?.nodes ?? [],
    corosyncNodes(corosync),
  ]
    .map((nodes) => nodes.filter(({ name }) => name !== '' && isIP(name) === 0))
    .filter((nodes) => nodes.length > 0 && !nodes.some(({ name }) => hasPlaceholder(name)));
});

/** Returns the nodes with the names that the cluster manager uses; none if its files list no nodes. */
export const clusterMembersOf = memoised(({ haCf, corosync, cib }: Configuration): readonly NamedNode[] => {
  const corosyncMembers = corosyncNodes(corosync);
  const pacemakerMembers = (cib?.nodes ?? []).map((node) => ({
    ...node,
    addresses: [
      ...node.addresses,
      ...(corosyncMembers.find(({ name }) => name === node.name)?.addresses ?? []),
    ],
  }));
  const heartbeatMembers = wordsOf(haCf, 'node').map(({ value, at }) => ({ name: value, addresses: [], at }));
  const lists = [pacemakerMembers, corosyncMembers, heartbeatMembers].map((nodes) =>
    nodes.filter(({ name }) => name !== '' && isIP(name) === 0),
  );
  return lists.toSorted((a, b) => b.length - a.length)[0] ?? [];
});

/** Returns true if a placeholder stands for nodes. Their number is then unknown too, as it may be a loop. */
export const hasUnknownMembers = (configuration: Configuration): boolean =>
  clusterMembersOf(configuration).some(({ name }) => hasPlaceholder(name));

/**
 * Returns true if a server defines no DRBD resource of its own, and the others account for all replicas. It
 * then presumably only votes.
 */
export function isWitness(server: Configuration, { configurations }: OwnCluster): boolean {
  const withDisk = configurations.filter(({ drbd, folder }) =>
    drbd?.resources.some(({ at }) => at.file.startsWith(`${folder}/`)),
  );
  const hostCounts = withDisk.flatMap(({ drbd }) => drbd?.resources.map(({ hosts }) => hosts.length) ?? []);
  return withDisk.length >= Math.max(2, ...hostCounts) && !withDisk.includes(server);
}

/** Returns corosync.conf, or else the part of it that follows from `pcs cluster setup`. */
export function corosyncOf({ corosync, cib }: Configuration): Configuration['corosync'] {
  return corosync ?? cib?.impliedCorosync;
}

/** Returns the host names by which Corosync finds the nodes, in lower case. */
export function peerNamesOf(configuration: Configuration): string[] {
  return corosyncNodes(corosyncOf(configuration))
    .flatMap(({ addresses }) => addresses)
    .filter((address) => isIP(address) === 0)
    .map((name) => name.toLowerCase());
}

export function corosyncNodes(corosync: Configuration['corosync']): NamedNode[] {
  return sectionsOf(corosync, 'nodelist.node').flatMap(({ options }) => {
    const name = optionOf(options, 'name');
    const addresses = options.filter((each) => /^ring\d_addr$/.test(each.name)).map(({ value }) => value);
    return name === undefined ? [] : { name: name.value, addresses, at: name.at };
  });
}

/**
 * Returns the ring0_addr of each Corosync node. It may be a host name, and some node lists identify their
 * nodes in no other way.
 */
export function ringAddresses({ corosync }: Configuration): string[] {
  return sectionsOf(corosync, 'nodelist.node').flatMap(({ options }) => valueOf(options, 'ring0_addr') ?? []);
}

/**
 * Returns the members that may be the same machine as `host`, which is one of the `hosts` of a DRBD resource.
 */
export function membersOn(members: readonly NamedNode[], host: Host, hosts: readonly Host[]): NamedNode[] {
  const lists = [members, hosts].map((nodes) => nodes.map(({ name }) => name));
  return members.filter((each) => isSameMachine(each, asNode(host), lists));
}

/**
 * Compares addresses as well as names, because a node's name in the cluster may differ from its host name.
 */
export function isSameMachine(one: NamedNode, other: NamedNode, lists: string[][] = []): boolean {
  return (
    isSameNode(one.name, other.name, lists) ||
    one.addresses.some((each) => other.addresses.includes(each) || isSameNode(each, other.name, lists)) ||
    other.addresses.some((each) => isSameNode(each, one.name, lists))
  );
}

/** Returns the name in lower case and without its domain. */
export function shortName(host: string): string {
  return host.toLowerCase().replace(/\..*/, '');
}

/**
 * Returns true if two names refer to the same machine. A name on an additional network often has a suffix,
 * such as alpha-ring0. But if one of the `lists` of nodes has both names, such as nas and nas-backup, or
 * nas.east and nas.west, they are two machines.
 */
export function isSameNode(one: string, other: string, lists: string[][] = []): boolean {
  const a = shortName(one);
  const b = shortName(other);
  if (lists.some((names) => names.includes(one) && names.includes(other))) return one === other;
  if (lists.some((names) => [a, b].every((name) => names.map(shortName).includes(name)))) return a === b;
  return a === b || a.startsWith(`${b}-`) || b.startsWith(`${a}-`);
}
