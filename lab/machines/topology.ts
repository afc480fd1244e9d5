import { z } from 'zod';
import { UsageError } from '../util/errors.ts';
import { didYouMean } from '../util/input/did-you-mean.ts';
import { oneOf, strictShape } from '../util/input/strict-schema.ts';
import { commonPrefix } from '../util/ipv4.ts';

const name = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,30}$/, 'a host name of lower-case letters, digits and hyphens, a letter first');
const cidr = z.string().refine(isCidr, 'an IPv4 address with prefix length 1 to 32, e.g. 192.168.33.21/24');

/** A network between nodes: one Ethernet segment. */
export const Network = strictShape({
  name,
  /** A description of its traffic, for reports. */
  purpose: z.string(),
  cidr,
});
export type Network = z.infer<typeof Network>;

export const Nic = strictShape({
  /**
   * The name that the NIC has at first, and by which providers know it: eth1, eth2 ... (eth0 belongs to the
   * provider).
   */
  name: z.string().regex(/^eth[1-9]$/, 'eth1 to eth9; eth0 belongs to the provider'),
  /** Its later name in the guest, if the provisioning plan renames it. */
  guestName: z
    .string()
    .regex(/^\w[\w.-]{0,14}$/, 'a name of up to 15 characters')
    .optional(),
  network: name,
  /** Absent for a NIC without an address of its own, such as a bond slave. */
  address: cidr.optional(),
  /**
   * An additional address that the provisioning plan sets up. The node connects to the service from this
   * address.
   */
  sendsFrom: z.ipv4().optional(),
  /**
   * True if the NIC also accepts frames for other MAC addresses, e.g. for a bond or for virtual machines
   * behind a bridge.
   */
  promiscuous: z.boolean().optional(),
});
export type Nic = z.infer<typeof Nic>;

/**
 * Several NICs that the guest joins into one interface with one MAC address. The stack's plan sets that up.
 * Providers know nothing of the bond: to them, its slaves are ordinary NICs without an address.
 */
export const Bond = strictShape({
  name: z.string().regex(/^bond[0-9]$/, 'bond0 to bond9'),
  /**
   * NICs of the node, in the order in which they are joined; the first one gives the bond its MAC address.
   */
  slaves: z.array(z.string()).min(1),
  network: name,
  address: cidr,
});
export type Bond = z.infer<typeof Bond>;

/** An empty disk in addition to the system disk. */
export const Disk = strictShape({ name, sizeMib: z.int().min(8).max(1_048_576) });
export type Disk = z.infer<typeof Disk>;

export const Node = strictShape({
  name,
  /** A helper, such as a quorum device, is neither a server nor a client. */
  role: oneOf(['client', 'server', 'helper']),
  memoryMib: z.int().min(256).max(65536),
  cpus: z.int().min(1).max(64),
  nics: z.array(Nic).min(1),
  bonds: z.array(Bond).optional(),
  disks: z.array(Disk).max(4).optional(),
});
export type Node = z.infer<typeof Node>;

/** The machines of a lab, their NICs and the networks between them. */
export const Topology = strictShape({
  domain: z.string().regex(/^[a-z0-9.-]+$/, 'a domain of lower-case letters, digits, dots and hyphens'),
  networks: z.array(Network).min(1),
  nodes: z.array(Node).min(1),
  /** Addresses that move between servers. */
  serviceAddresses: z.array(strictShape({ address: cidr, network: name })),
  /** Null-modem cables between the second serial ports (ttyS1) of two nodes; ttyS0 is the console. */
  serialLines: z.array(strictShape({ between: z.tuple([name, name]) })).optional(),
}).superRefine((topology, context) => {
  const complain = (path: PropertyKey[], message: string): void => {
    context.addIssue({ code: 'custom', path, message });
  };
  const networks = new Map(topology.networks.map((network) => [network.name, network.cidr]));
  const addressOwners = new Map<string, string>();

  const checkUniqueNames = (kind: string, items: readonly { name: string }[], path: PropertyKey[]): void => {
    items.forEach(({ name }, i) => {
      const isFirst = items.findIndex((each) => each.name === name) === i;
      if (!isFirst) complain([...path, i, 'name'], `two ${kind} are called ${name}`);
    });
  };
  const claim = (address: string | undefined, network: string, holder: string, path: PropertyKey[]): void => {
    const range = networks.get(network);
    if (range === undefined) {
      complain(
        [...path, 'network'],
        `no network is called ${network}; ${didYouMean(network, [...networks.keys()])}`,
      );
      return;
    }
    if (address === undefined) return;
    const at = [...path, 'address'];
    if (
      prefixOf(address) !== prefixOf(range) ||
      commonPrefix([address, range].map(addressOf)) < prefixOf(range)
    )
      complain(at, `${address} is not in ${network}, which is ${range}`);
    const taken = addressOwners.get(addressOf(address));
    if (taken !== undefined) complain(at, `${addressOf(address)} is already the address of ${taken}`);
    addressOwners.set(addressOf(address), holder);
  };

  checkUniqueNames('networks', topology.networks, ['networks']);
  checkUniqueNames('nodes', topology.nodes, ['nodes']);
  topology.nodes.forEach((node, n) => {
    checkUniqueNames(`NICs of ${node.name}`, node.nics, ['nodes', n, 'nics']);
    node.nics.forEach((nic, i) => {
      claim(nic.address, nic.network, node.name, ['nodes', n, 'nics', i]);
    });
    const bonds = node.bonds ?? [];
    checkUniqueNames(`bonds of ${node.name}`, bonds, ['nodes', n, 'bonds']);
    bonds.forEach((bond, i) => {
      const at = ['nodes', n, 'bonds', i];
      claim(bond.address, bond.network, node.name, at);
      for (const wrong of bondSlaveErrors(node, bond)) complain([...at, 'slaves'], wrong);
    });
  });
  topology.nodes.forEach((node, n) => {
    checkUniqueNames(`disks of ${node.name}`, node.disks ?? [], ['nodes', n, 'disks']);
  });
  const nodesWithSerialCable = new Set<string>();
  topology.serialLines?.forEach(({ between }, i) => {
    between.forEach((end, e) => {
      const at = ['serialLines', i, 'between', e];
      const names = topology.nodes.map((node) => node.name);
      if (!names.includes(end)) complain(at, `no node is called ${end}; ${didYouMean(end, names)}`);
      if (nodesWithSerialCable.has(end)) complain(at, `the second serial port of ${end} is already in use`);
      nodesWithSerialCable.add(end);
    });
  });
  topology.serviceAddresses.forEach(({ address, network }, i) => {
    claim(address, network, 'the service', ['serviceAddresses', i]);
  });
});
export type Topology = z.infer<typeof Topology>;

/** 192.168.33.21/24 -> 192.168.33.21 */
export function addressOf(value: string): string {
  return value.split('/')[0] ?? value;
}

/** 192.168.33.21/24 -> 24 */
export function prefixOf(value: string): number {
  return Number(value.split('/')[1] ?? 32);
}

/** Returns the node with this name. @throws UsageError that suggests similar names */
export function nodeNamed<T extends { name: string }>(nodes: readonly T[], name: string): T {
  const found = nodes.find((node) => node.name === name);
  if (found !== undefined) return found;
  const names = nodes.map((node) => node.name);
  throw new UsageError(`there is no node ${JSON.stringify(name)} in this cluster`, didYouMean(name, names));
}

export function serversOf(topology: Topology): Node[] {
  return topology.nodes.filter((node) => node.role === 'server');
}

export function clientsOf(topology: Topology): Node[] {
  return topology.nodes.filter((node) => node.role === 'client');
}

/** Returns the addresses of a node's NICs and bonds. */
export function addressesOf({ nics, bonds = [] }: Node): Pick<Bond, 'name' | 'network' | 'address'>[] {
  return [...nics, ...bonds].flatMap(({ name, network, address }) =>
    address === undefined ? [] : [{ name, network, address }],
  );
}

/** The address of a node on a network, without prefix. */
export function addressOn(topology: Topology, nodeName: string, network: string): string {
  const node = topology.nodes.find(({ name }) => name === nodeName);
  const found = node === undefined ? undefined : addressesOf(node).find((each) => each.network === network);
  if (found === undefined) throw new TypeError(`${nodeName} has no address on ${network}`);
  return addressOf(found.address);
}

/** The name of a NIC inside its node, once the plan is applied. */
export function guestNicName({ nodes }: Topology, node: string, nic: string): string {
  return nodes.find(({ name }) => name === node)?.nics.find(({ name }) => name === nic)?.guestName ?? nic;
}

/** The inverse of `guestNicName`. Returns `guestName` unchanged if no NIC was renamed to it. */
export function providerNicName({ nodes }: Topology, node: string, guestName: string): string {
  const nics = nodes.find(({ name }) => name === node)?.nics;
  return nics?.find((nic) => nic.guestName === guestName)?.name ?? guestName;
}

/** Returns the NICs that must be unplugged to cut a NIC's link: the NIC itself, or all NICs of its bond. */
export function linkOf({ bonds = [] }: Node, nic: string): readonly string[] {
  return bonds.find(({ slaves }) => slaves.includes(nic))?.slaves ?? [nic];
}

function bondSlaveErrors({ nics, bonds = [] }: Node, { name, slaves, network }: Bond): string[] {
  return slaves.flatMap((slave, i) => {
    const nic = nics.find((each) => each.name === slave);
    const names = nics.map((each) => each.name);
    if (nic === undefined) return [`no NIC is called ${slave}; ${didYouMean(slave, names)}`];
    const owner = bonds.find((bond) => bond.slaves.includes(slave));
    return [
      ...(slaves.indexOf(slave) < i || owner?.name !== name ? [`${slave} is already in a bond`] : []),
      ...(nic.network === network ? [] : [`${slave} is on ${nic.network}, ${name} on ${network}`]),
      ...(nic.address === undefined ? [] : [`${slave} has an address of its own, ${nic.address}`]),
    ];
  });
}

function isCidr(value: string): boolean {
  if (!/^\d{1,3}(\.\d{1,3}){3}\/\d{1,2}$/.test(value)) return false;
  const prefix = prefixOf(value);
  const octets = addressOf(value).split('.');
  return prefix >= 1 && prefix <= 32 && octets.every((octet) => Number(octet) <= 255);
}
