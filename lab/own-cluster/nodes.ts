import { isIP } from 'node:net';
import type { Configuration } from './cluster.ts';
import { sectionsOf } from './formats/corosync.ts';
import type { Host } from './formats/drbd.ts';
import { wordsOf } from './formats/heartbeat.ts';
import { optionOf, valueOf, type Place } from './source.ts';
import { isMadeUp } from './input/placeholders.ts';

export interface NamedNode {
  name: string;
  /** The addresses that this file gives. */
  addresses: readonly string[];
  at: Place;
}

/** Returns the nodes according to each file that lists them. DRBD comes first, because it needs the exact host names. */
export function nodeLists({ drbd, haCf, corosync, cib }: Configuration): NamedNode[][] {
  return [
    ...(drbd?.resources ?? []).map(({ hosts }) =>
      hosts.map(({ name, address, at }) => ({ name, addresses: [address], at })),
    ),
    wordsOf(haCf, 'node').map(({ value, at }) => ({ name: value, addresses: [], at })),
    cib?.nodes ?? [],
    corosyncNodes(corosync),
  ]
    .map((nodes) => nodes.filter(({ name }) => name !== '' && isIP(name) === 0))
    .filter((nodes) => nodes.length > 0 && !nodes.some(({ name }) => isMadeUp(name)));
}

/** Returns the nodes as the cluster manager calls them; none if its files do not say. */
export function membersNamed({ haCf, corosync, cib }: Configuration): NamedNode[] {
  const ofCorosync = corosyncNodes(corosync);
  const ofPacemaker = (cib?.nodes ?? []).map((node) => ({
    ...node,
    addresses: [...node.addresses, ...(ofCorosync.find(({ name }) => name === node.name)?.addresses ?? [])],
  }));
  const ofHeartbeat = wordsOf(haCf, 'node').map(({ value, at }) => ({ name: value, addresses: [], at }));
  const lists = [ofPacemaker, ofCorosync, ofHeartbeat].map((nodes) =>
    nodes.filter(({ name }) => name !== '' && isIP(name) === 0),
  );
  return lists.toSorted((a, b) => b.length - a.length)[0] ?? [];
}

export function corosyncNodes(corosync: Configuration['corosync']): NamedNode[] {
  return sectionsOf(corosync, 'nodelist.node').flatMap(({ options }) => {
    const name = optionOf(options, 'name');
    const addresses = options.filter((each) => /^ring\d_addr$/.test(each.name)).map(({ value }) => value);
    return name === undefined ? [] : { name: name.value, addresses, at: name.at };
  });
}

/** Returns the first address of each node of Corosync. It may be a name, and is all that some lists have. */
export function ringAddresses({ corosync }: Configuration): string[] {
  return sectionsOf(corosync, 'nodelist.node').flatMap(({ options }) => valueOf(options, 'ring0_addr') ?? []);
}

/** Tells whether a host of DRBD is one of these nodes. */
export function isAmong(members: readonly NamedNode[], { name, address, at }: Host): boolean {
  return members.some((each) => isSameMachine(each, { name, addresses: [address], at }));
}

/** The name of a node in the cluster need not be its host name. */
export function isSameMachine(one: NamedNode, other: NamedNode): boolean {
  return (
    isSameNode(one.name, other.name) ||
    one.addresses.some((each) => other.addresses.includes(each) || isSameNode(each, other.name)) ||
    other.addresses.some((each) => isSameNode(each, one.name))
  );
}

/** Returns the name in lower case and without its domain. */
export function shortName(host: string): string {
  return host.toLowerCase().replace(/\..*/, '');
}

/** Tells whether two names mean one machine. Its name on a further network often has a suffix, such as alpha-ring0. */
export function isSameNode(one: string, other: string): boolean {
  const [a, b] = [shortName(one), shortName(other)];
  return a === b || a.startsWith(`${b}-`) || b.startsWith(`${a}-`);
}
