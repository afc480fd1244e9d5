import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import { oldNameByNewName, type Cib } from '../../model/cib.ts';
import { membersOn, clusterMembersOf, nodeLists, ringAddresses } from '../../nodes.ts';
import {
  drbdResourceOf,
  isPromotable,
  kindOf,
  locationsOf,
  membersOf,
  outermostOf,
  resourcesOf,
  isInNoClone,
} from '../../resources.ts';
import { isOn, valueOf } from '../../source.ts';
import {
  attribute,
  childrenOf,
  descendantsOf,
  element,
  xmlOf,
  type Element,
} from '../../../util/xml/element.ts';

/**
 * Returns the names of the nodes. If the cluster manager lists fewer than two, takes them from other files or
 * makes them up.
 */
export function nodesToSimulate(configuration: Configuration): string[] {
  const members = clusterMembersOf(configuration).map(({ name }) => name);
  const mentioned = descendantsOf(configuration.cib?.configuration, 'rsc_location', 'expression').flatMap(
    ({ attributes: { node, attribute: name, value } }) => (name === '#uname' ? value : node) ?? [],
  );
  const listedNodes = nodeLists(configuration)[0]?.map(({ name }) => name) ?? [];
  const known = [
    members,
    mentioned.every((name) => listedNodes.includes(name)) ? listedNodes : [],
    mentioned.length === 0 ? ringAddresses(configuration) : [],
  ].find(({ length }) => length > 1) ?? [...new Set([...members, ...mentioned])];
  if (known.length > 1) return known;
  const [first = 'server1'] = known;
  return [first, first === 'server2' ? 'server1' : 'server2'];
}

/**
 * Returns the nodes with a replica of this DRBD resource according to the DRBD files. If they name too few,
 * uses Pacemaker's constraints.
 */
export function replicaNodesOf(
  configuration: Configuration,
  disk: Resource,
  nodes: readonly string[],
): string[] {
  const hosts = drbdResourceOf(configuration, disk)?.hosts ?? [];
  const members = clusterMembersOf(configuration);
  const withDisk = hosts.filter(({ volumes }) => volumes.some((each) => each.disk !== 'none'));
  const named = nodes.map(
    (name) => members.find((each) => each.name === name) ?? { name, addresses: [], at: disk.at },
  );
  const withReplica = withDisk.flatMap((host) => membersOn(named, host, hosts));
  const replicaNodes = nodes.filter((name) => withReplica.some((each) => each.name === name));
  if (replicaNodes.length > 1) return replicaNodes;
  const banned = locationsOf(configuration)
    .filter(
      (each) =>
        attribute(each, 'score') === '-INFINITY' &&
        !/^(?:master|promoted)$/i.test(attribute(each, 'role')) &&
        membersOf(configuration, attribute(each, 'rsc')).includes(disk),
    )
    .map((each) => attribute(each, 'node'));
  const allowed = nodes.filter((node) => !banned.includes(node));
  return allowed.length > 1 ? allowed : [...nodes];
}

/** Returns the node attributes that the resource agents would set on a healthy node. */
function attributesOfAgents(configuration: Configuration): Record<string, string> {
  return Object.fromEntries(
    resourcesOf(configuration).flatMap((resource): [string, string][] => {
      const param = (name: string): string | undefined => valueOf(resource.params, name);
      if (isPromotable(resource)) return [[`master-${resource.id}`, '10000']];
      if (resource.type === 'ethmonitor')
        return [[param('name') ?? `ethmonitor-${param('interface') ?? ''}`, '1']];
      if (kindOf(resource) !== 'ping') return [];
      const hosts = param('host_list')?.match(/\S+/g)?.length ?? 1;
      return [[param('name') ?? 'pingd', String(Number(param('multiplier') ?? 1) * hosts)]];
    }),
  );
}

/** Returns why the simulation may not match the real servers; undefined if no such reason is known. */
export function simulationCaveat(configuration: Configuration, cib: Cib): string | undefined {
  const namesIn = (section: string, tag: string, name: string): string[] =>
    descendantsOf(childrenOf(cib.configuration, section)[0], tag).map((each) => attribute(each, name));
  const defined = [...Object.keys(attributesOfAgents(configuration)), ...namesIn('nodes', 'nvpair', 'name')];
  const used = namesIn('constraints', 'expression', 'attribute');
  const unset = used.find((name) => !name.startsWith('#') && !defined.includes(name));
  if (unset !== undefined) return `a rule depends on the attribute ${unset}, and these files do not set it`;
  if (
    descendantsOf(cib.configuration, 'bundle', 'rsc_ticket').length > 0 ||
    cib.resources.some(
      ({ agent, meta }) => agent === 'ocf:pacemaker:remote' || valueOf(meta, 'remote-node') !== undefined,
    )
  )
    return 'lab does not simulate bundles, tickets or remote nodes';
  return undefined;
}

/**
 * Guesses whether this is stacked DRBD, which replicates between two sites and follows a floating address at
 * each of them.
 */
function isStacked(configuration: Configuration, cib: Cib, disk: Resource): boolean {
  return cib.constraints.some(
    ({ kind, leader, follower, hasRole }) =>
      kind === 'colocation' &&
      hasRole !== true &&
      membersOf(configuration, follower).includes(disk) &&
      membersOf(configuration, leader).every((each) => kindOf(each) === 'address'),
  );
}

/**
 * Returns the configuration as XML for the scheduler of Pacemaker 2.1.5, with the attributes that the agents
 * would set. To expose missing colocations, it pins the storage to one node at first, and gives all other
 * resources a weak preference for a different node.
 * @param node the node on which the service should start; if it is empty, no preferences are added
 * @param initialPrimaryByDisk for each DRBD resource, the node on which it is first promoted; undefined lets
 *   the scheduler choose
 * @param pinned the resources to start on `node` in place of the storage
 */
export function cibForSimulation(
  configuration: Configuration,
  cib: Cib,
  nodes: readonly string[],
  node: string,
  initialPrimaryByDisk: ReadonlyMap<Resource, string | undefined>,
  pinned?: readonly Resource[],
): string {
  const copy = structuredClone(cib.configuration);
  const section = (tag: string): Element => childrenOf(copy, tag)[0] ?? element(tag, {});
  // ask-scheduler.py removes elements with the id prefix `lab-first` before it simulates failures: they only
  // set the initial placement.
  let ids = 0;
  const nvpairs = (prefix: string, score: string, values: Record<string, string>): Element =>
    element(
      'instance_attributes',
      { id: `${prefix}-${++ids}`, score },
      ...Object.entries(values).map(([name, value]) =>
        element('nvpair', { id: `lab-pair-${++ids}`, name, value }),
      ),
    );
  const addLocation = (prefix: string, resource: Resource, where: string, score: string): void => {
    const attributes = { id: `${prefix}-${++ids}`, rsc: outermostOf(resource).id, node: where, score };
    section('constraints').children.push(element('rsc_location', attributes));
  };
  section('nodes').children = nodes.map((uname, n) => {
    const promotedElsewhere = [...initialPrimaryByDisk].filter(
      ([disk, primary]) => (primary ?? uname) !== uname && !isStacked(configuration, cib, disk),
    );
    return element(
      'node',
      { id: String(n + 1), uname },
      ...(section('nodes').children.find((each) => attribute(each, 'uname') === uname)?.children ?? []),
      nvpairs('lab-agents', '1', attributesOfAgents(configuration)),
      nvpairs(
        'lab-first',
        '2',
        Object.fromEntries(promotedElsewhere.map(([{ id }]) => [`master-${id}`, '-INFINITY'])),
      ),
    );
  });
  for (const disk of initialPrimaryByDisk.keys()) {
    const replicaNodes = replicaNodesOf(configuration, disk, nodes);
    for (const other of nodes.filter((each) => !replicaNodes.includes(each)))
      addLocation('lab-no-disk', disk, other, '-INFINITY');
  }
  const uncloned = cib.resources.filter((each) => isInNoClone(each) && kindOf(each) !== 'fence');
  const outermostIdOf = (each: Resource | undefined): string | undefined => each && outermostOf(each).id;
  const pinnedIds = (pinned ?? [anchorAmong(uncloned, initialPrimaryByDisk.size > 0)]).map(outermostIdOf);
  // Add preferences only in a symmetric cluster. In an opt-in cluster, they would let resources run on nodes
  // that the user has not allowed.
  if (node !== '' && isOn(valueOf(cib.properties, 'symmetric-cluster') ?? 'true'))
    for (const [top, each] of new Map(uncloned.map((one) => [outermostIdOf(one), one])))
      if (pinnedIds.includes(top)) addLocation('lab-first', each, node, '100000');
      else addLocation('lab-first', each, nodes.find((other) => other !== node) ?? node, '1');
  translateProperties(section('crm_config'), cib);
  // The scheduler refuses the obsolete class `heartbeat`. No agent runs in a simulation, so another class can
  // replace it.
  for (const { attributes } of descendantsOf(copy, 'primitive', 'template'))
    if (attributes['class'] === 'heartbeat') attributes['class'] = 'lsb';
  // Without a fence device the scheduler would start nothing, so add a dummy. The rule `noFencing` checks the
  // real devices.
  if (resourcesOf(configuration, 'fence').length === 0)
    section('resources').children.push(
      element('primitive', { id: 'lab-fence', class: 'stonith', type: 'fence_lab' }),
    );
  return xmlOf(copy);
}

/**
 * Returns the resource to pin to the first node. A promotable clone of DRBD needs none, because its promotion
 * scores pin it.
 */
function anchorAmong(uncloned: readonly Resource[], hasPromotableDisk: boolean): Resource | undefined {
  const disk = uncloned.find((each) => kindOf(each) === 'drbd');
  if (disk !== undefined || hasPromotableDisk) return disk;
  const storage = uncloned.find((each) => ['volumes', 'filesystem'].includes(kindOf(each)));
  return storage ?? uncloned.find((each) => kindOf(each) !== 'address') ?? uncloned[0];
}

/**
 * Translates newer names and values of properties for this scheduler. If a property is set under both names,
 * the new one wins: the old entry gets a name that the scheduler ignores.
 */
function translateProperties(section: Element, { properties }: Cib): void {
  for (const pair of descendantsOf(section, 'nvpair')) {
    const { name = '', value } = pair.attributes;
    const isReplaced = properties.some((each) => oldNameByNewName.get(each.name) === name);
    if (properties.some((each) => each.name === name))
      pair.attributes['name'] = isReplaced ? `lab-${name}` : (oldNameByNewName.get(name) ?? name);
    if (name === 'no-quorum-policy' && value === 'fence') pair.attributes['value'] = 'suicide';
  }
}
