import type { Configuration, Resource } from '../cluster.ts';
import {
  isBelow,
  isInPlainClone,
  isPromotable,
  kindOf,
  minorOf,
  resourcesOf,
  serviceKinds,
  type ResourceKind,
} from '../resources.ts';
import { valueOf } from '../source.ts';
import { groupBy } from '../../util/group-by.ts';

/** A dependency of a resource: it works only on a node that runs one of the resources in `anyOf`. */
export interface Need {
  anyOf: Resource[];
  /** True if the resource's parameters show this dependency; false if it is a guess. */
  isSure: boolean;
}

/** Where a service is assumed to keep its data if its resource has no parameters at all. */
const usualFolders: Partial<Record<ResourceKind, string[]>> = {
  nfs: ['/var/lib/nfs'],
  mariadb: ['/var/lib/mysql'],
  postgresql: ['/var/lib/pgsql/data', '/var/lib/postgresql'],
  apache: ['/var/www/html'],
};

/** Returns true if a resource provides a disk or a file system whose path its parameters do not show. */
export function isUnknownStorage({ type }: Resource): boolean {
  return /^(?:zfs|Raid1|mdraid|crypt|iscsi|rbd|.*\.mount)$/i.test(type);
}

/** Matches agents that store no data: those for networking, locks, monitoring and notifications, and iSCSI targets (but not their LUNs). */
export const agentsWithoutData =
  /^(?:MailTo|ClusterMon|Dummy|Stateful|Delay|SendArp|Route|IPsrcaddr|IPv6addr|VIPArip|iface-.*|ethmonitor|conntrackd|Health.*|SysInfo|attribute|mon|monit|ldirectord|haproxy|sfex|killnfsd|nfsnotify|iSCSITarget|(?:aws|azure|gcp|aliyun|openstack).*)$/;

/** Returns true if a resource may store data. Web servers are assumed to store none. */
export function mayKeepData(resource: Resource): boolean {
  return (
    !['address', 'ping', 'fence', 'apache', 'nginx'].includes(kindOf(resource)) &&
    !agentsWithoutData.test(resource.type)
  );
}

/** Returns the services that must replicate their own data: promotable ones, and databases if the cluster manages no storage. */
export function selfReplicating(configuration: Configuration): Resource[] {
  const all = resourcesOf(configuration).filter((each) => kindOf(each) !== 'drbd' && mayKeepData(each));
  const hasStorage = all.some((each) => kindOf(each) === 'filesystem' || isUnknownStorage(each));
  const database = /^(?:mysqld?|mariadb|galera|pgsql|postgres|patroni|redis|mongo)/;
  return all.filter((each) => isPromotable(each) || (!hasStorage && database.test(each.type)));
}

/** Returns true for the path of a DRBD device. The prefix /dev/drbd is not enough, because a volume group may be named e.g. drbdvg. */
export function isDrbdDevice(path = ''): boolean {
  return /^\/dev\/drbd(?:[\d_][^/]*$|\/by-)/.test(path);
}

/** Returns the device that a file system or a LUN is on. */
export function deviceOf(resource: Resource): string | undefined {
  return ['filesystem', 'lun'].includes(kindOf(resource))
    ? valueOf(resource.params, 'device', 'path')
    : undefined;
}

/** Returns the name of the DRBD resource that provides this device; undefined if the files do not show it. */
export function drbdResourceName(configuration: Configuration, device = ''): string | undefined {
  const minor = minorOf(configuration, device);
  const owner = configuration.drbd?.resources.find(({ hosts }) =>
    hosts[0]?.volumes.some((each) => each.minor === minor),
  );
  return owner?.name ?? /^\/dev\/drbd\/by-res\/([^/]+)/.exec(device)?.[1];
}

/** Returns the storage resources that each resource depends on. They are derived from its parameters, not from constraints. */
export function storageNeedsOf(configuration: Configuration): Map<Resource, Need[]> {
  const all = resourcesOf(configuration);
  const [disks = [], volumeGroups = [], mounts = []] = (['drbd', 'volumes', 'filesystem'] as const).map(
    (kind) => resourcesOf(configuration, kind),
  );
  const directory = ({ params }: Resource): string => valueOf(params, 'directory') ?? '/';
  const disksUnder = (device = ''): Resource[] => {
    const name = drbdResourceName(configuration, device);
    // drbddisk without an argument promotes all DRBD resources.
    return disks.filter(({ params }) =>
      name === undefined
        ? isDrbdDevice(device)
        : [name, 'all'].includes(valueOf(params, 'drbd_resource') ?? 'all'),
    );
  };
  const volumeGroupsUnder = (device = ''): Resource[] =>
    volumeGroups.filter(({ params }) => {
      const name = valueOf(params, 'volgrpname', 'vgname') ?? '';
      return (
        device.startsWith(`/dev/${name}/`) || device.startsWith(`/dev/mapper/${name.replaceAll('-', '--')}-`)
      );
    });
  const used = new Set(
    all.map(deviceOf).flatMap((device) => [...disksUnder(device), ...volumeGroupsUnder(device)]),
  );
  const unusedDisks = disks.filter((each) => !used.has(each));
  const needs = (resource: Resource): Need[] => {
    const [kind, device] = [kindOf(resource), deviceOf(resource)];
    if (kind === 'drbd' || kind === 'fence' || isPromotable(resource)) return [];
    if (isInPlainClone(resource) && device === undefined) return [];
    const paths = [
      ...resource.params.flatMap(({ value }) => (value.startsWith('/') ? value : [])),
      ...(resource.params.length > 0 ? [] : (usualFolders[kind] ?? [])),
      ...(kind === 'nfs' ? configuration.exports.map((each) => each.directory) : []),
    ];
    const parentMounts = mounts.filter(
      (each) =>
        directory(each) !== '/' &&
        !(kind === 'filesystem' && directory(each) === directory(resource)) &&
        paths.some((path) => isBelow(path, directory(each))),
    );
    const sure = [
      disksUnder(device),
      volumeGroupsUnder(device),
      kind === 'volumes' && used.has(resource) ? unusedDisks : [],
      ...groupBy(parentMounts, directory).values(),
    ].filter(({ length }) => length > 0);
    if (sure.length > 0) return sure.map((anyOf) => ({ anyOf, isSure: true }));
    const usesMounts = serviceKinds.includes(kind) && kind !== 'export' && kind !== 'target';
    const likelyMounts = usesMounts ? mounts.filter((each) => !isInPlainClone(each)) : [];
    const likelyDisks = /^(?:\/dev\/|-[LU]|LABEL|UUID)/.test(device ?? '') ? unusedDisks : [];
    const likely = device === undefined ? likelyMounts : likelyDisks;
    return likely.length === 0 ? [] : [{ anyOf: likely, isSure: false }];
  };
  return new Map(all.map((each) => [each, needs(each)]));
}
