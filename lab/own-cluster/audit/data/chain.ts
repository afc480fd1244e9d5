import { join, relative } from 'node:path/posix';
import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import {
  allMountsOf,
  drbdResourceOf,
  exportsOf,
  isBelow,
  isInNoClone,
  isInPlainClone,
  kindOf,
  leadersOf,
  minorOf,
  movingWith,
  resourcesOf,
  scriptedBy,
  type ResourceKind,
} from '../../resources.ts';
import { firstLineOf, optionOf, valueOf, type Place } from '../../source.ts';
import {
  activatorsOf,
  deviceOf,
  drbdResourceName,
  drbdResourceOn,
  isDrbdDevice,
  logicalVolumeOf,
  promotersOf,
  unnamedStorageOf,
  volumeGroupOf,
  type LogicalVolume,
} from './devices.ts';
import { containerVolumesOf, isUnknownStorage } from './keeps-data.ts';
import { serviceSettingsOf } from './service-settings.ts';
import { memoised } from '../../../util/memoised.ts';

/** Where the path of some data ends. */
export type End =
  /** On a DRBD device. Nothing promotes it if `promoters` is empty. */
  | { kind: 'drbd'; name: string | undefined; promoters: Resource[] }
  /**
   * On a volume group or a labelled device, whose disks the files do not show. Presumably they are `disks`.
   */
  | { kind: 'hidden-disks'; name: string; disks: Resource[] }
  /** On a plain disk, which must be shared. */
  | { kind: 'disk' }
  /** On another server, in memory, or on storage that lab does not know, such as ZFS. */
  | { kind: 'elsewhere' }
  | Break;

/** A link that is missing, or that points elsewhere. `unused` is what the cluster provides instead. */
export type Break =
  | { kind: 'outside-mounts'; folder: string }
  | { kind: 'backing-disk'; drbd: string }
  | { kind: 'beside-storage'; unused: Resource[] }
  | { kind: 'other-drbd-device'; unused: Resource[] }
  | { kind: 'inactive-volume'; volume: LogicalVolume; unused: Resource[] };

/** The path from an export, a data folder, a mount or a LUN down to the disk. */
export interface Chain {
  /** The folders, devices and volume groups on the way, the topmost first. */
  links: string[];
  /** The mount or LUN that uses the device, if the chain gets that far. */
  user?: Resource;
  end: End;
  /** The place that names the last link. */
  at: Place;
}

/** Where a service is assumed to keep its data if its parameters do not say. */
export const usualFolders: Partial<Record<ResourceKind, string[]>> = {
  nfs: ['/var/lib/nfs'],
  mariadb: ['/var/lib/mysql'],
  postgresql: ['/var/lib/pgsql/data', '/var/lib/postgresql'],
  apache: ['/var/www/html'],
};

export const mountPointOf = ({ params }: Resource): string => valueOf(params, 'directory') ?? '/';

/**
 * Returns the chains of all folders that clients or services write to, followed by those of all mounts and
 * LUNs.
 */
export const chainsOf = memoised((configuration: Configuration): readonly Chain[] => {
  return [
    ...folderChainsOf(configuration),
    ...deviceUsersOf(configuration).flatMap((each) => traceDevice(configuration, each) ?? []),
  ];
});

/** Returns the chains of all folders that clients or services write to. */
export const folderChainsOf = memoised((configuration: Configuration): readonly Chain[] => {
  return dataFoldersOf(configuration).map(({ folder, at }) => traceFolder(configuration, folder, at, []));
});

/** Returns the mounts and LUNs, also those in the user's own scripts. */
export function deviceUsersOf(configuration: Configuration): Resource[] {
  return resourcesOf(configuration).flatMap((each) =>
    ['filesystem', 'lun'].includes(kindOf(each)) ? each : scriptedBy(each, 'filesystem'),
  );
}

function dataFoldersOf(configuration: Configuration): { folder: string; at: Place }[] {
  const mounts = allMountsOf(configuration).map(mountPointOf);
  const exported = exportsOf(configuration).filter(({ directory, options }) => {
    const isWritable = options.findLast((each) => /^r[ow]$/.test(each)) === 'rw';
    // Such an export only leads clients to the mounts below it.
    const isRoot = options.some((each) => /^(?:fsid=(?:0|root)|crossmnt)$/.test(each));
    const isOnMount = mounts.some((mount) => isBelow(directory, mount));
    return isOnMount || (isWritable && !(isRoot && mounts.some((mount) => isBelow(mount, directory))));
  });
  // Clones of a database may each have their own data, but those of Samba serve the same files.
  const read = serviceSettingsOf(configuration).filter(
    ({ resource, format }) => isInNoClone(resource) || format.service === 'samba',
  );
  const located = new Set(read.flatMap(({ resource, folders }) => (folders.length > 0 ? resource : [])));
  const ofSettings = read.flatMap(({ folders }) => folders.map(({ value, at }) => ({ folder: value, at })));
  const services = resourcesOf(configuration).filter(isInNoClone);
  const ofServices = services.flatMap((each) => {
    if (located.has(each)) return [];
    const option = optionOf(each.params, 'datadir', 'pgdata');
    if (option !== undefined) return { folder: option.value, at: option.at };
    // These are only guesses, so they count where they lead to a mount.
    const likely =
      containerVolumesOf(each) ?? (kindOf(each) === 'nfs' ? [] : usualFolders[kindOf(each)]) ?? [];
    const mounted = likely.filter((folder) => mounts.some((mount) => isBelow(folder, mount)));
    return mounted.map((folder) => ({ folder, at: each.at }));
  });
  const all = [
    ...exported.map(({ directory, at }) => ({ folder: directory, at })),
    ...ofSettings,
    ...ofServices,
  ];
  return all.filter(({ folder }) => folder.startsWith('/'));
}

export function isOnClusterMount(configuration: Configuration, path: string): boolean {
  return allMountsOf(configuration).some(
    (mount) => mountPointOf(mount) !== '/' && isBelow(path, mountPointOf(mount)),
  );
}

/** Returns true if a path leads to a mount of the cluster, or may lead to storage that lab does not know. */
export function isOnClusterStorage(configuration: Configuration, path: string): boolean {
  return traceFolder(configuration, path, firstLineOf(), []).end.kind !== 'outside-mounts';
}

/** @param passed the mounts and symbolic links that have led here */
function traceFolder(
  configuration: Configuration,
  folder: string,
  at: Place,
  passed: readonly Resource[],
): Chain {
  const all = resourcesOf(configuration).filter((each) => !passed.includes(each));
  const symlink = all.find(
    ({ type, params }) => type === 'symlink' && isBelow(folder, valueOf(params, 'link')),
  );
  if (symlink !== undefined) {
    const inside = relative(valueOf(symlink.params, 'link') ?? '', folder);
    const target = join(valueOf(symlink.params, 'target') ?? '', inside);
    return below(folder, traceFolder(configuration, target, symlink.at, [...passed, symlink]));
  }
  const [mount] = allMountsOf(configuration)
    .filter((each) => !passed.includes(each) && isBelow(folder, mountPointOf(each)))
    .sort((a, b) => mountPointOf(b).length - mountPointOf(a).length);
  if (mount === undefined) {
    const end: End = all.some(isUnknownStorage) ? { kind: 'elsewhere' } : { kind: 'outside-mounts', folder };
    return { links: [folder], end, at };
  }
  const unknownDevice: Chain = { links: [mountPointOf(mount)], end: { kind: 'elsewhere' }, at: mount.at };
  return below(folder, traceDevice(configuration, mount, passed) ?? unknownDevice);
}

function below(link: string, chain: Chain): Chain {
  return chain.links[0] === link ? chain : { ...chain, links: [link, ...chain.links] };
}

/** Follows a mount or a LUN down to its disk; undefined if the files do not name its device. */
export function traceDevice(
  configuration: Configuration,
  user: Resource,
  passed: readonly Resource[] = [],
): Chain | undefined {
  const device = deviceOf(user);
  if (device === undefined) return undefined;
  const top = kindOf(user) === 'filesystem' ? mountPointOf(user) : device;
  // The device of a bind mount is a folder, and that of a LUN or a loop mount may be a file.
  if (/^\/(?!dev\/|\/)/.test(device))
    return below(top, traceFolder(configuration, device, user.at, [...passed, user]));
  return below(top, { links: [device], user, end: endOf(configuration, user, device), at: user.at });
}

function endOf(configuration: Configuration, user: Resource, device: string): End {
  const companions = movingWith(configuration, user);
  const unnamed = unnamedStorageOf(configuration);
  const unused = unnamed.filter((each) => companions.includes(each));
  // A clone moves with nothing, but it may be tied to a DRBD resource with two primaries.
  const neighbours = isInPlainClone(user) ? leadersOf(configuration, user) : companions;
  const unusedDisks = unnamed.filter((each) => kindOf(each) === 'drbd' && neighbours.includes(each));
  if (isDrbdDevice(device)) return endOfDrbdDevice(configuration, device, companions);
  if (/^(?:-[LU]|(?:PART)?(?:LABEL|UUID)=|\/dev\/disk\/by-(?:label|uuid)\/)/.test(device))
    return { kind: 'hidden-disks', name: device, disks: unusedDisks };
  if (!device.startsWith('/dev/')) return { kind: 'elsewhere' };
  const owner = drbdResourceOn(configuration, device);
  if (owner !== undefined) return { kind: 'backing-disk', drbd: owner.name };
  const [activator] = activatorsOf(configuration, device);
  if (activator !== undefined)
    return { kind: 'hidden-disks', name: `the volume group ${volumeGroupOf(activator)}`, disks: unusedDisks };
  const volume = logicalVolumeOf(device);
  const unusedGroups = unused.filter((each) => kindOf(each) === 'volumes');
  if (volume !== undefined && resourcesOf(configuration).some(({ type }) => /^clvmd?$/.test(type)))
    return { kind: 'hidden-disks', name: `the volume group ${volume.group}`, disks: unusedDisks };
  if (volume !== undefined && (volume.isSure || unusedGroups.length > 0))
    return { kind: 'inactive-volume', volume, unused: unusedGroups };
  if (companions.some(isUnknownStorage)) return { kind: 'elsewhere' };
  // Another mount of the service may reach that storage through a volume group or a label.
  const hasOtherUser = companions.some((each) => each !== user && mayHideItsDisks(deviceOf(each)));
  if (unused.length === 0 || hasOtherUser) return { kind: 'disk' };
  return mayHideItsDisks(device)
    ? { kind: 'hidden-disks', name: device, disks: unusedDisks }
    : { kind: 'beside-storage', unused };
}

/** Returns true for a device that may lie on other devices, unlike a disk or a partition. */
function mayHideItsDisks(device: string | undefined): boolean {
  const diskOrPartition =
    /^\/dev\/(?:(?:[shv]|xv)d[a-z]+\d*|nvme\w+|disk\/by-(?:path\/.*|id\/(?:scsi|wwn|ata|nvme|virtio)-.*))$/;
  return device !== undefined && !diskOrPartition.test(device) && !isDrbdDevice(device);
}

function endOfDrbdDevice(configuration: Configuration, device: string, companions: readonly Resource[]): End {
  const name = drbdResourceName(configuration, device);
  const promoters = promotersOf(configuration, device);
  const hasVolume = minorOf(configuration, device) !== undefined || !device.includes('/by-res/');
  const isDefined = hasVolume && configuration.drbd?.resources.some((each) => each.name === name) === true;
  if (isDefined && promoters.length > 0) return { kind: 'drbd', name, promoters };
  // The DRBD resources that move with this user, are defined in the files, and provide no device that is
  // used.
  const devices = resourcesOf(configuration).flatMap((each) => deviceOf(each) ?? []);
  const usedNames = devices
    .filter((each) => each !== device)
    .map((each) => drbdResourceName(configuration, each));
  const unused = companions.filter((each) => {
    const defined = kindOf(each) === 'drbd' ? drbdResourceOf(configuration, each) : undefined;
    return defined !== undefined && !usedNames.includes(defined.name);
  });
  const isPromotedByName = name !== undefined && promoters.some((each) => !unused.includes(each));
  const mayBePromoted = name === undefined && promoters.some((each) => !drbdResourceOf(configuration, each));
  if (unused.length === 0 || isPromotedByName || mayBePromoted) return { kind: 'drbd', name, promoters };
  return { kind: 'other-drbd-device', unused };
}
