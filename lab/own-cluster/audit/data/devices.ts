import type { Configuration } from '../../cluster.ts';
import type { Resource } from '../../model/resource.ts';
import type { DrbdResource } from '../../model/drbd.ts';
import { kindOf, minorOf, resourcesOf, scriptedBy } from '../../resources.ts';
import { valueOf } from '../../source.ts';
import { memoised } from '../../../util/memoised.ts';

/**
 * Returns true for the path of a DRBD device. The prefix /dev/drbd is not enough, because a volume group may
 * be named e.g. drbdvg.
 */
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
  const byDisk = /^\/dev\/drbd\/by-disk\/(.+)/.exec(device)?.[1];
  const owner =
    byDisk === undefined
      ? drbdIndexOf(configuration).byMinor.get(minor)
      : drbdResourceOn(configuration, `/dev/${byDisk}`);
  return owner?.name ?? /^\/dev\/drbd\/by-res\/([^/]+)/.exec(device)?.[1];
}

function backingDisksOf({ hosts }: DrbdResource): string[] {
  return hosts.flatMap(({ volumes }) => volumes.map(({ disk }) => disk));
}

/** Returns the DRBD resource whose backing disk this device is. */
export function drbdResourceOn(configuration: Configuration, device: string): DrbdResource | undefined {
  return drbdIndexOf(configuration).byDisk.get(canonicalPath(device));
}

/** The first DRBD resource with each minor number, and with each backing disk. */
const drbdIndexOf = memoised(({ drbd }: Configuration) => {
  const byMinor = new Map<number | undefined, DrbdResource>();
  const byDisk = new Map<string, DrbdResource>();
  for (const resource of drbd?.resources.toReversed() ?? []) {
    for (const { minor } of resource.hosts[0]?.volumes ?? []) byMinor.set(minor, resource);
    for (const disk of backingDisksOf(resource)) byDisk.set(canonicalPath(disk), resource);
  }
  return { byMinor, byDisk };
});

/** Returns the cluster resources that may promote a DRBD device. */
export function promotersOf(configuration: Configuration, device = ''): Resource[] {
  const name = drbdResourceName(configuration, device);
  if (name === undefined && !isDrbdDevice(device)) return [];
  // drbddisk without an argument promotes all DRBD resources.
  const promotesIt = ({ params }: Resource): boolean =>
    name === undefined || [name, 'all'].includes(valueOf(params, 'drbd_resource') ?? 'all');
  return resourcesOf(configuration).filter((each) =>
    kindOf(each) === 'drbd' ? promotesIt(each) : scriptedBy(each, 'drbd').some(promotesIt),
  );
}

export interface LogicalVolume {
  group: string;
  name: string;
  /** False for a name in /dev/mapper, which multipath or LUKS could have chosen too. */
  isSure: boolean;
}

/** The folders in /dev that are not volume groups. */
const otherDeviceFolders =
  /^(?:mapper|disk|block|drbd|md|mpath|rbd|zvol|cciss|ida|etherd|evms|loop|dax|shm|oracleasm)$/;

/** Returns the logical volume that a path names, in either of its spellings. */
export function logicalVolumeOf(device = ''): LogicalVolume | undefined {
  const [, group, name] = /^\/dev\/([^/]+)\/([^/]+)$/.exec(device) ?? [];
  if (group === undefined || name === undefined) return undefined;
  if (!otherDeviceFolders.test(group)) return { group, name, isSure: true };
  // In /dev/mapper, a single hyphen separates the two names, and their own hyphens are doubled.
  const [, first, second] = /^((?:[^-]|--)+)-(?!-)(.+)$/.exec(name) ?? [];
  if (group !== 'mapper' || first === undefined || second === undefined) return undefined;
  if (/^part\d+$/.test(second) || first === 'luks') return undefined;
  return { group: first.replaceAll('--', '-'), name: second.replaceAll('--', '-'), isSure: false };
}

function canonicalPath(device: string): string {
  const volume = logicalVolumeOf(device);
  return volume === undefined ? device : `/dev/${volume.group}/${volume.name}`;
}

/** Returns one name for the spellings of a device that the files show to be the same. */
export function identityOf(configuration: Configuration, device: string): string {
  const minor = minorOf(configuration, device);
  if (minor !== undefined) return `/dev/drbd${minor}`;
  const wwid =
    /^\/dev\/(?:mapper\/3|disk\/by-id\/(?:wwn-0x|(?:scsi|dm-name|dm-uuid-mpath)-3))([\da-f]{16,}.*)$/i.exec(
      device,
    );
  if (wwid !== null) return `wwid:${wwid[1]?.toLowerCase() ?? ''}`;
  return canonicalPath(device.replaceAll('"', ''))
    .replace(/^(?:-U ?|--uuid[ =]|\/dev\/disk\/by-uuid\/)/, 'UUID=')
    .replace(/^(?:-L ?|--label[ =]|\/dev\/disk\/by-label\/)/, 'LABEL=');
}

export const volumeGroupOf = ({ params }: Resource): string => valueOf(params, 'volgrpname', 'vgname') ?? '';

/** Returns the cluster resources that activate a logical volume. */
export function activatorsOf(configuration: Configuration, device: string | undefined): Resource[] {
  const volume = logicalVolumeOf(device);
  if (volume === undefined) return [];
  return resourcesOf(configuration, 'volumes').filter(
    (each) =>
      volumeGroupOf(each) === volume.group && (valueOf(each.params, 'lvname') ?? volume.name) === volume.name,
  );
}

/**
 * Returns the resources that promote DRBD or activate a volume group, but whose devices no parameter names.
 */
export const unnamedStorageOf = memoised((configuration: Configuration): readonly Resource[] => {
  const paths = [
    ...resourcesOf(configuration).flatMap(({ params }) => params.map(({ value }) => value)),
    ...(configuration.drbd?.resources ?? []).flatMap(backingDisksOf),
  ].filter((path) => path.startsWith('/dev/'));
  const named = new Set(
    paths.flatMap((path) => [...promotersOf(configuration, path), ...activatorsOf(configuration, path)]),
  );
  return resourcesOf(configuration, 'drbd', 'volumes').filter((each) => !named.has(each));
});
