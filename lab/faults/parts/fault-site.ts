import type { Topology } from '../../machines/topology.ts';
import type { FaultTargets } from '../../stack/fault-targets.ts';
import { named } from '../../util/input/did-you-mean.ts';
import { UsageError, inQuotes } from '../../util/errors.ts';
import type { Between } from '../partition.ts';

/** Where a fault is injected. */
export interface FaultSite {
  node: string;
  topology: Topology;
  /** Parts of the cluster that faults can act on; undefined if lab has no model of the cluster. */
  targets: FaultTargets | undefined;
}

/** Returns the parts of the cluster, for a fault that needs one. @throws UsageError if lab does not know them */
export function targetsFor(what: string, hint: string, { targets }: FaultSite): FaultTargets {
  if (targets !== undefined) return targets;
  throw new UsageError(`lab does not know ${what} of a Vagrant project`, hint);
}

export function replicationOf(site: FaultSite): FaultTargets['replication'] {
  const hint = 'name a port= or a path=, if the fault takes one';
  return targetsFor('the disks and the replication', hint, site).replication;
}

/** Returns the network that carries some traffic. In a project, that is the first one besides Vagrant's own. */
export function networkFor(traffic: 'service' | 'replication', { targets, topology }: FaultSite): string {
  const nics = topology.nodes.flatMap((node) => node.nics);
  return targets?.networks[traffic] ?? nics.find(({ name }) => name !== 'eth0')?.network ?? '';
}

export function nicOf({ nic }: { nic?: string | undefined }, site: FaultSite): string {
  const { node, topology } = site;
  const { nics } = named('node', node, topology.nodes);
  const cards = nics.map(({ name, guestName = name }) => ({ name: guestName }));
  if (nic !== undefined) return named(`NIC of ${node}`, nic, cards).name;
  const found = nics.find(({ network }) => network === networkFor('service', site));
  if (found === undefined)
    throw new UsageError(`${node} has no NIC on the clients' network`, 'choose one, e.g. nic=eth1');
  return found.guestName ?? found.name;
}

/**
 * Validates the options peer= and network=. By default, selects all networks that the node shares with the
 * peer.
 */
export function affectedTrafficOf(
  options: { peer?: string | undefined; network?: string | undefined; direction?: Between['direction'] },
  { node, topology }: FaultSite,
): Between {
  const { peer, network, direction = 'both' } = options;
  const networksOf = (each: string): string[] =>
    named('node', each, topology.nodes).nics.map((nic) => nic.network);
  const shared = [
    ...new Set(networksOf(node).filter((each) => peer === undefined || networksOf(peer).includes(each))),
  ];
  if (peer === node) throw new UsageError(`${node} cannot be its own peer`, 'choose another node');
  if (shared.length === 0)
    throw new UsageError(`${node} and ${peer ?? 'the other nodes'} share no network`, 'choose another node');
  const known = shared.map((name) => ({ name }));
  const networks = network === undefined ? shared : [named(`network of ${node}`, network, known).name];
  return { networks, direction, ...(peer === undefined ? {} : { peer }) };
}

interface AtPath {
  path?: string | undefined;
}

export function mountOf({ path }: AtPath, site: FaultSite): string {
  const found = path ?? replicationOf(site).mountPoint;
  if (found === '') throw new UsageError('this cluster mounts nothing', 'name a file system, e.g. path=/');
  return found;
}

/**
 * Returns the device-mapper device beneath a mount point. Rejects `/`, which has no such device and must keep
 * working.
 */
export function diskOf({ path }: AtPath, site: FaultSite): string {
  const { mountPoint, backingDisk, otherDisks } = replicationOf(site);
  if (backingDisk === '') throw new UsageError('this cluster has no data disk');
  const disks = new Map([...Object.entries(otherDisks ?? {}), [mountPoint, backingDisk]]);
  const found = disks.get(path?.replace(/(?<=.)\/$/, '') ?? mountPoint);
  if (found !== undefined) return found;
  throw new UsageError(
    `this fault cannot act on ${inQuotes(path ?? '')}, only on the disks of ${[...disks.keys()].join(', ')}`,
    'choose one of these with path=; disk-full works on any file system',
  );
}
