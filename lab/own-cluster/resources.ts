import { posix } from 'node:path';
import type { Configuration, Resource } from './cluster.ts';
import { startsPacemaker, type ResourceLine } from './formats/heartbeat.ts';
import type { Export } from './formats/nfs.ts';
import { valueOf } from './source.ts';

/** What a resource does, by the name of its agent, script or unit. */
const kinds = {
  address: /^(?:IPaddr2?|azure-lb)$/,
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

export function kindOf({ agent, type }: Resource): ResourceKind {
  if (agent.startsWith('stonith:')) return 'fence';
  const found = Object.entries(kinds).find(([, pattern]) => pattern.test(type.replace(/\.service$/, '')));
  return (found?.[0] ?? 'other') as ResourceKind;
}

/** Undefined if the files do not say what runs. */
export function managerOf({
  haCf,
  haresources,
  cib,
  keepalived,
}: Configuration): 'heartbeat' | 'pacemaker' | 'keepalived' | undefined {
  if (cib !== undefined) return 'pacemaker';
  if (haresources !== undefined && !startsPacemaker(haCf)) return 'heartbeat';
  return keepalived?.instances.length ? 'keepalived' : undefined;
}

/** Returns what heartbeat or keepalived start together. */
function linesOf(configuration: Configuration): ResourceLine[] {
  const manager = managerOf(configuration);
  return (
    (manager === 'heartbeat'
      ? configuration.haresources
      : manager === 'keepalived'
        ? configuration.keepalived?.instances
        : []) ?? []
  );
}

/** Returns the resources of these kinds, or all. */
export function resourcesOf(configuration: Configuration, ...wanted: ResourceKind[]): Resource[] {
  const all = configuration.cib?.resources ?? linesOf(configuration).flatMap(({ resources }) => resources);
  return all.filter((resource) => wanted.length === 0 || wanted.includes(kindOf(resource)));
}

/** Returns the primitives that an id of a constraint stands for. */
export function membersOf(configuration: Configuration, id: string): Resource[] {
  return resourcesOf(configuration).filter((resource) =>
    [resource, ...resource.parents].some((each) => each.id === id),
  );
}

/** Tells whether it runs on every server. */
export function isCloned({ parents }: Resource): boolean {
  return parents.some(({ kind }) => kind === 'clone');
}

/** Returns its group or its line of haresources, in order. */
function groupOf(configuration: Configuration, resource: Resource): Resource[] {
  const group = resource.parents.find(({ kind }) => kind === 'group');
  if (group !== undefined) return membersOf(configuration, group.id);
  return (
    linesOf(configuration).find(({ resources }) => resources.includes(resource))?.resources ?? [resource]
  );
}

function linked(
  configuration: Configuration,
  resource: Resource,
  kind: string,
  side: 'leader' | 'follower',
): Resource[] {
  return (configuration.cib?.constraints ?? [])
    .filter(
      (each) =>
        each.kind === kind &&
        membersOf(configuration, side === 'leader' ? each.follower : each.leader).includes(resource),
    )
    .flatMap((each) => membersOf(configuration, each[side]));
}

function reachable(start: Resource, next: (resource: Resource) => Resource[]): Resource[] {
  const found = new Set(next(start));
  for (const each of found) for (const further of next(each)) found.add(further);
  return [...found];
}

/** Returns all that has to run before it starts. */
export function startedBefore(configuration: Configuration, resource: Resource): Resource[] {
  return reachable(resource, (each) => {
    const group = groupOf(configuration, each);
    return [...group.slice(0, group.indexOf(each)), ...linked(configuration, each, 'order', 'leader')];
  });
}

/** Returns the resource and all that moves with it, in the order of their start. */
export function movingWith(configuration: Configuration, resource: Resource): Resource[] {
  const together = reachable(resource, (each) =>
    [
      ...groupOf(configuration, each),
      ...linked(configuration, each, 'colocation', 'leader'),
      ...linked(configuration, each, 'colocation', 'follower'),
    ].filter((other) => !isCloned(other)),
  );
  return together.sort(
    (a, b) => startedBefore(configuration, a).length - startedBefore(configuration, b).length,
  );
}

/** Returns the exports of /etc/exports and of the agent exportfs. */
export function exportsOf(configuration: Configuration): Export[] {
  const ofAgents = resourcesOf(configuration, 'export').flatMap(({ params, at }) => {
    const words = (name: string): string[] =>
      (valueOf(params, name) ?? '').split(/\s+/).filter((word) => word !== '');
    const options = [
      ...words('options').flatMap((each) => each.split(',')),
      ...words('fsid').map((id) => `fsid=${id}`),
    ];
    return words('directory').flatMap((directory) =>
      words('clientspec').map((clients) => ({ directory, clients, options, at })),
    );
  });
  return [...ofAgents, ...configuration.exports];
}

export function isBelow(path: string, folder: string | undefined): boolean {
  return folder !== undefined && posix.join(path, '/').startsWith(posix.join(folder, '/'));
}

/** Returns the number of the DRBD device that a path names; undefined for another device. */
export function minorOf({ drbd }: Configuration, device = ''): number | undefined {
  const [, minor, name, number = '0'] =
    /^\/dev\/drbd(?:(\d+)|(?:\/by-res\/|_)([^/]+)(?:\/(\d+))?)$/.exec(device) ?? [];
  if (minor !== undefined) return Number(minor);
  const volumes = drbd?.resources.find((resource) => resource.name === name)?.hosts[0]?.volumes;
  return volumes?.find((volume) => volume.number === Number(number))?.minor;
}
