import { posix } from 'node:path';
import type { Configuration } from './cluster.ts';
import type { Resource, Parent, ResourceLine } from './model/resource.ts';
import { startsPacemaker } from './model/heartbeat.ts';
import type { Export } from './model/nfs.ts';
import { isOn, optionOf, secondsOf, valueOf, type Option } from './source.ts';
import { memoised } from '../util/memoised.ts';
import { attribute, descendantsOf, type Element } from '../util/xml/element.ts';
import type { DrbdResource } from './model/drbd.ts';

/** The kinds of resources, each with a pattern for the name of its agent, init script or systemd unit. */
const kinds = {
  address: /^(?:IPaddr2?|azure-lb|aws-vpc-move-ip)$/,
  drbd: /^(?:drbd|drbddisk)$/,
  volumes: /^LVM(?:-activate)?$/,
  filesystem: /^Filesystem$/,
  nfs: /^(?:nfsserver|nfs|nfs-server|nfs-kernel-server)$/,
  export: /^exportfs$/,
  portblock: /^portblock$/,
  samba: /^(?:smbd?|samba)$/,
  apache: /^(?:apache2?|httpd)$/,
  nginx: /^nginx$/,
  mariadb: /^(?:mysqld?|mariadb)$/,
  postgresql: /^(?:pgsql|postgresql(?:[-@].*)?)$/,
  target: /^(?:iSCSITarget|tgtd?)$/,
  lun: /^iSCSILogicalUnit$/,
  ping: /^pingd?$/,
};
export type ResourceKind = keyof typeof kinds | 'fence' | 'other';

/** The kinds of resources that clients connect to. */
export const serviceKinds: readonly ResourceKind[] = [
  'nfs',
  'export',
  'samba',
  'apache',
  'nginx',
  'mariadb',
  'postgresql',
  'target',
  'lun',
];

export const kindOf = memoised(({ agent, type }: Resource): ResourceKind => {
  if (agent.startsWith('stonith:')) return 'fence';
  const found = Object.entries(kinds).find(([, pattern]) => pattern.test(type.replace(/\.service$/, '')));
  return (found?.[0] ?? 'other') as ResourceKind;
});

/** Returns the cluster manager; undefined if the files do not show it. */
export function managerOf(
  configuration: Configuration,
): 'heartbeat' | 'pacemaker' | 'keepalived' | undefined {
  const { haCf, haresources, cib, keepalived } = configuration;
  if (cib !== undefined) return 'pacemaker';
  if (haresources !== undefined && !startsPacemaker(haCf)) return 'heartbeat';
  return keepalived?.instances.length ? 'keepalived' : undefined;
}

/**
 * Returns the lists of resources that heartbeat or keepalived start together: the lines of haresources, or
 * the VRRP instances.
 */
export function resourceLinesOf(configuration: Configuration): ResourceLine[] {
  const manager = managerOf(configuration);
  if (manager === 'heartbeat') return configuration.haresources ?? [];
  return manager === 'keepalived' ? (configuration.keepalived?.instances ?? []) : [];
}

/** Returns the resources of these kinds, or all resources if no kind is given. */
export function resourcesOf(configuration: Configuration, ...wanted: ResourceKind[]): Resource[] {
  const known = resourceListsOf(configuration);
  const key = wanted.join();
  const list =
    known.get(key) ??
    (
      configuration.cib?.resources ?? resourceLinesOf(configuration).flatMap(({ resources }) => resources)
    ).filter((resource) => wanted.length === 0 || wanted.includes(kindOf(resource)));
  known.set(key, list);
  return [...list];
}

/** The results of `resourcesOf` so far. */
const resourceListsOf = memoised<Configuration, Map<string, Resource[]>>(() => new Map());

/** Returns what the user's own script for a resource promotes or mounts. */
export function scriptedBy({ ownScript }: Resource, kind: 'drbd' | 'filesystem'): Resource[] {
  return ownScript?.storage.filter((each) => kindOf(each) === kind) ?? [];
}

/** Returns true if a resource is a service of this kind, or if the user's own script for it starts one. */
export function starts(resource: Resource, kind: ResourceKind): boolean {
  return [resource, ...(resource.ownScript?.services ?? [])].some((each) => kindOf(each) === kind);
}

/** Returns the Filesystem resources, and the mounts in the user's own scripts. */
export const allMountsOf = memoised((configuration: Configuration): readonly Resource[] => {
  return resourcesOf(configuration).flatMap((each) =>
    kindOf(each) === 'filesystem' ? each : scriptedBy(each, 'filesystem'),
  );
});

/** Returns the resource whose script does this, or else the resource itself. */
export function ownerOf(configuration: Configuration, part: Resource): Resource {
  if (!part.agent.startsWith('script:')) return part;
  return resourcesOf(configuration).find(({ ownScript }) => ownScript?.storage.includes(part)) ?? part;
}

/** Returns a parameter of each resource of this kind that sets it, under any of these names. */
export function paramsOf(configuration: Configuration, kind: ResourceKind, ...names: string[]): Option[] {
  return resourcesOf(configuration, kind).flatMap(({ params }) => optionOf(params, ...names) ?? []);
}

/**
 * How the resources of a configuration depend on each other. Cached, because it is slow to compute for a
 * large cluster.
 */
interface Graph {
  /** For the id of each primitive, group and clone, the primitives that it stands for. */
  members: Map<string, Resource[]>;
  /** For each resource, the resources that start directly before it. */
  before: Map<Resource, Resource[]>;
  /** For each resource, the resources that are directly colocated with it. */
  beside: Map<Resource, Resource[]>;
  /** The results of `movingWith` so far. */
  together: Map<Resource, Resource[]>;
}

const graphCache = new WeakMap<Configuration, Graph>();

function graphOf(configuration: Configuration): Graph {
  const cached = graphCache.get(configuration);
  if (cached !== undefined) return cached;
  const graph: Graph = { members: new Map(), before: new Map(), beside: new Map(), together: new Map() };
  graphCache.set(configuration, graph);
  const { members, before, beside } = graph;
  const add = <K>(map: Map<K, Resource[]>, key: K, value: Resource | undefined): void => {
    if (!map.has(key)) map.set(key, []);
    if (value !== undefined) map.get(key)?.push(value);
  };
  const colocate = (one: Resource, other: Resource | undefined): void => {
    if (other === undefined || isInPlainClone(one) || isInPlainClone(other)) return;
    add(beside, one, other);
    add(beside, other, one);
  };
  const all = resourcesOf(configuration);
  for (const resource of all)
    for (const { id } of [resource, ...resource.parents]) add(members, id, resource);
  const groups = new Set(
    all.flatMap(({ parents }) => parents.flatMap(({ id, kind }) => (kind === 'group' ? id : []))),
  );
  for (const group of [
    ...[...groups].map((id) => members.get(id) ?? []),
    ...resourceLinesOf(configuration).map(({ resources }) => resources),
  ])
    for (const [n, resource] of group.entries()) {
      add(before, resource, group[n - 1]);
      colocate(resource, group[n - 1]);
    }
  for (const { kind, leader, follower } of configuration.cib?.constraints ?? []) {
    const [leaders = [], [first] = []] = [members.get(leader), members.get(follower)];
    if (first === undefined) continue;
    if (kind === 'order') add(before, first, leaders.at(-1));
    else colocate(first, leaders[0]);
  }
  return graph;
}

/** Returns the primitive with this id, or the primitives inside the group or clone with this id. */
export function membersOf(configuration: Configuration, id: string): Resource[] {
  return graphOf(configuration).members.get(id) ?? [];
}

/** Returns true if a resource is in a clone that is not promotable. */
export function isInPlainClone({ parents }: Resource): boolean {
  return parents.some(({ kind }) => kind === 'clone');
}

function reachable(start: Resource, next: ReadonlyMap<Resource, Resource[]>): Resource[] {
  const found = new Set(next.get(start));
  for (const each of found) for (const further of next.get(each) ?? []) found.add(further);
  return [...found];
}

/** Returns the resources that have to run before this one starts. */
export function startedBefore(configuration: Configuration, resource: Resource): Resource[] {
  return reachable(resource, graphOf(configuration).before);
}

/**
 * Returns the resource and those that move with it, in start order. Each of them yields the same array object
 * (===).
 */
export function movingWith(configuration: Configuration, resource: Resource): Resource[] {
  const { beside, together } = graphOf(configuration);
  if (!together.has(resource)) {
    const tied = new Set([resource, ...reachable(resource, beside)]);
    const sorted = resourcesOf(configuration)
      .filter((each) => tied.has(each))
      .map((each) => ({ each, rank: startedBefore(configuration, each).length }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ each }) => each);
    for (const each of sorted) together.set(each, sorted);
  }
  return together.get(resource) ?? [resource];
}

const colocationsByFollower = memoised(({ cib }: Configuration) =>
  Map.groupBy(
    (cib?.constraints ?? []).filter(({ kind }) => kind === 'colocation'),
    ({ follower }) => follower,
  ),
);

/** Returns the resources that this one must run beside, directly or through others. This includes clones. */
export function leadersOf(configuration: Configuration, resource: Resource): Resource[] {
  const byFollower = colocationsByFollower(configuration);
  const found = new Set([resource]);
  for (const each of found) {
    const own = [each, ...each.parents].flatMap(({ id }) => byFollower.get(id) ?? []);
    for (const leader of own.flatMap((one) => membersOf(configuration, one.leader))) found.add(leader);
  }
  return [...found].filter((each) => each !== resource);
}

/** Returns the exports of /etc/exports and of the agent exportfs. */
export const exportsOf = memoised((configuration: Configuration): readonly Export[] => {
  const agentExports = resourcesOf(configuration, 'export').flatMap(({ params, at }) => {
    const words = (name: string): string[] =>
      (valueOf(params, name) ?? '').split(/\s+/).filter((word) => word !== '');
    const options = [
      ...words('options').flatMap((each) => each.split(',')),
      ...words('fsid').map((id) => `fsid=${id}`),
    ];
    // The agent takes a list of directories, but passes its clientspec to exportfs as one name.
    const clients = words('clientspec').join(' ');
    return clients === '' ? [] : words('directory').map((directory) => ({ directory, clients, options, at }));
  });
  return [...agentExports, ...configuration.exports];
});

/** Returns the exportfs resources whose clientspec is a list. No client matches it. */
export function exportsWithClientList(configuration: Configuration): Resource[] {
  return resourcesOf(configuration, 'export').filter(({ params }) =>
    /\S\s+\S/.test(valueOf(params, 'clientspec') ?? ''),
  );
}

export const writableExports = (configuration: Configuration): Export[] =>
  exportsOf(configuration).filter(({ options }) => options.findLast((each) => /^r[ow]$/.test(each)) === 'rw');

/** Returns the interval of each monitor in seconds, with its role. */
export function monitorsOf({ operations }: Resource): { seconds: number; role: string }[] {
  return operations
    .filter((each) => valueOf(each, 'name') === 'monitor' && isOn(valueOf(each, 'enabled') ?? 'true'))
    .map((each) => ({
      seconds: secondsOf(valueOf(each, 'interval') ?? '0'),
      role: valueOf(each, 'role') ?? '',
    }))
    .filter(({ seconds }) => seconds !== 0);
}

/**
 * Returns a meta attribute from the resource itself, or else from its group or clone, or else from the
 * defaults.
 */
export function metaOf({ cib }: Configuration, resource: Resource, name: string): Option | undefined {
  const inherited = resource.parents.toReversed().flatMap(({ meta }) => meta);
  return optionOf([...(cib?.defaults ?? []), ...inherited, ...resource.meta], name);
}

export function isPromotable({ parents }: Resource): boolean {
  return parents.some(({ kind }) => kind === 'promotable');
}

/** Returns true if a resource is in no clone, promotable or not. */
export function isInNoClone({ parents }: Resource): boolean {
  return parents.every(({ kind }) => kind === 'group');
}

/** Returns the outermost group or clone of a resource, or else the resource itself. */
export function outermostOf(resource: Resource): Resource | Parent {
  return resource.parents.at(-1) ?? resource;
}

export const locationsOf = memoised(({ cib }: Configuration): readonly Element[] => {
  return descendantsOf(cib?.configuration, 'rsc_location');
});

/** Returns the location constraints that name each resource, or its group or clone. */
export const locationsByResource = memoised(
  (configuration: Configuration): ReadonlyMap<Resource, Element[]> => {
    const byId = Map.groupBy(locationsOf(configuration), (each) => attribute(each, 'rsc'));
    return new Map(
      resourcesOf(configuration).map((each) => [
        each,
        [each, ...each.parents].flatMap(({ id }) => byId.get(id) ?? []),
      ]),
    );
  },
);

/** Returns the DRBD resource that the cluster manager's resource `disk` promotes. */
export function drbdResourceOf({ drbd }: Configuration, disk: Resource): DrbdResource | undefined {
  return drbd?.resources.find(({ name }) => name === valueOf(disk.params, 'drbd_resource'));
}

export function isBelow(path: string, folder: string | undefined): boolean {
  return folder !== undefined && asFolder(path).startsWith(asFolder(folder));
}

/** Returns a path in its normal form, with a slash at its end. Most paths need no normalising, which is slow. */
const asFolder = (path: string): string =>
  /\/[/.]|^\.|\/$|^$/.test(path) ? posix.join(path, '/') : `${path}/`;

/** Returns the number of the DRBD device that a path names; undefined for another device. */
export function minorOf({ drbd }: Configuration, device = ''): number | undefined {
  const [, minor, name, number = '0'] =
    /^\/dev\/drbd(?:(\d+)|(?:\/by-res\/|_)([^/]+)(?:\/(\d+))?)$/.exec(device) ?? [];
  if (minor !== undefined) return Number(minor);
  const volumes = drbd?.resources.find((resource) => resource.name === name)?.hosts[0]?.volumes;
  return volumes?.find((volume) => volume.number === Number(number))?.minor;
}
