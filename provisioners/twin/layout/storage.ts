import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import type { DrbdResource, Volume } from '../../../lab/own-cluster/model/drbd.ts';
import {
  allMountsOf,
  ownerOf,
  scriptedBy,
  isBelow,
  minorOf,
  movingWith,
  resourcesOf,
  paramsOf,
} from '../../../lab/own-cluster/resources.ts';
import { valueOf } from '../../../lab/own-cluster/source.ts';
import { hasSharedData, keepsNoData } from './helpers.ts';
import { NoTwinError, plainWord, type Input } from '../basics/input.ts';
import type { Networks } from './networks.ts';
import { fileSystemTypes } from '../basics/real-agents.ts';
import type { Server, Servers } from './servers.ts';
import { lunsOf } from './iscsi-luns.ts';
import { always } from '../basics/occasions.ts';

export interface Storage {
  /** The servers with access to the data: the two with a DRBD replica, or all servers if there is no DRBD. */
  dataServers: readonly Server[];
  /**
   * The DRBD resources, starting with the first service's. Empty if the disks are shared, or if there is no
   * disk.
   */
  resources: DrbdResource[];
  /** The resources that the twin adds, because the files lack them. */
  added: DrbdResource[];
  /** Each device that a file system or a LUN is on. */
  devices: Device[];
  /** The mounts, each with the resource that makes it. The type `none` marks a bind mount, whose `device` is a folder. */
  mounts: { resource: Resource; device: string; directory: string; type: string }[];
}

export interface Device {
  path: string;
  /** The cluster resource that uses the device. */
  user: Resource;
  /**
   * The number of the DRBD device or shared disk. For a logical volume, this is the device that holds its
   * volume group.
   */
  minor: number;
  logical?: { group: string; name: string };
  /** Set for a path below /dev/drbd/by-res if the DRBD configuration is missing. */
  volume?: { resource: string; number: number };
}

/** The default size of a disk with one volume and no database. */
export const usualDiskMib = 64;

/** The device-mapper device on which faults act: under a DRBD device, or a shared disk. */
export const backingDisk = (minor: number): string => `lab-data${minor}`;

/** The file behind a device-mapper device. */
export const imageOf = (disk: string): string => `/var/lib/lab/${disk}.img`;

/** Returns the commands that set up a machine's nth disk. They run at each boot. */
export function diskCommands(name: string, mib: number, n: number): string[] {
  return [
    `mkdir -p /var/lib/lab; truncate -s ${mib}M ${imageOf(name)}`,
    `losetup /dev/loop${100 + n} ${imageOf(name)}`,
    `dmsetup create ${name} --table '0 ${mib * 2048} linear /dev/loop${100 + n} 0'`,
  ];
}

export function minorsOf({ hosts }: DrbdResource): number[] {
  return hosts[0]?.volumes.map(({ minor }) => minor) ?? [];
}

/** Returns the DRBD resources that hold the data of the cluster resources in `group`. */
export function drbdResourcesFor(
  { resources, devices }: Pick<Storage, 'resources' | 'devices'>,
  group: readonly Resource[],
): DrbdResource[] {
  return resources.filter(
    (resource) =>
      devices.some(({ user, minor }) => group.includes(user) && minorsOf(resource).includes(minor)) ||
      drbdNames(group).includes(resource.name),
  );
}

/** @param group the resources of the measured service */
export function storageOf(
  input: Input,
  servers: Servers,
  networks: Networks,
  group: readonly Resource[],
): Storage {
  const { configuration, mainFile } = input;
  const refusedBy84 = configuration.drbd?.refusedBy84;
  if (refusedBy84 !== undefined)
    input.addCaveat(
      refusedBy84.at,
      'These files are for DRBD 9. The twin has DRBD 8.4, so they are converted to its syntax.',
      { what: 'DRBD 8.4', instead: 'DRBD 9', when: always },
    );
  const mounts = mountsOf(input);
  const used = [
    ...mounts.map(({ device, resource }) => ({ path: device, user: resource })),
    ...lunsOf(input),
  ].filter(({ path }) => !mounts.some(({ directory }) => isBelow(path, directory)));
  if (hasSharedData(configuration) || keepsNoData(configuration))
    return { dataServers: servers, resources: [], added: [], devices: sharedDevicesOf(input, used), mounts };
  const dataServers = servers.slice(0, 2);
  const devices = devicesOf(input, used);
  const given = configuration.drbd?.resources ?? [];
  const volumesOf = ({ hosts }: Pick<DrbdResource, 'hosts'>) => hosts.flatMap(({ volumes }) => volumes);
  for (const { name, hosts, at } of given) {
    if (!dataServers.every(({ host }) => hosts.some((each) => each.name === host)))
      throw new NoTwinError(
        at,
        `${name} has no 'on' section for ${dataServers.map(({ host }) => host).join(' and ')}`,
        'in a twin, all resources are on the same two servers, and none is floating or stacked',
      );
    const paths = volumesOf({ hosts }).flatMap(({ disk, metaDisk }) => [
      disk,
      metaDisk.replace(/\[\d+\]$/, ''),
    ]);
    for (const word of [name, ...paths]) plainWord(word, 'the name or disk', at);
  }
  const added = addedResources(input, dataServers, networks, devices);
  const all = [...given, ...added];
  const [first] = drbdResourcesFor({ resources: all, devices }, group);
  if (first === undefined)
    throw new NoTwinError(
      mainFile,
      'the service has no data on DRBD or on a shared disk',
      configuration.keepalived === undefined
        ? 'add the resource that mounts its file system, and tie it to the address'
        : "add the scripts that keepalived calls; lab looks for 'drbdadm' and 'mount /dev/drbd<number> <folder>' in them",
    );
  const disks = new Set(given.flatMap(volumesOf).map(({ disk }) => disk));
  if (disks.size > 0)
    input.addCaveat(
      first.at,
      `Small, empty files replace the disks ${[...disks].join(', ')}; drbd.size sets their size.`,
      'routine',
      { what: 'small, empty disks', when: { causes: ['waits-for-resync', 'resync'] } },
      { what: 'small, empty disks', when: { events: ['mounted'], hasMaxStall: true } },
    );
  return {
    dataServers,
    resources: [first, ...all.filter((each) => each !== first)],
    added,
    devices,
    mounts,
  };
}

export function drbdNames(resources: readonly Resource[]): string[] {
  return resources
    .flatMap((each) => [each, ...scriptedBy(each, 'drbd')])
    .flatMap(({ params }) => valueOf(params, 'drbd_resource') ?? [])
    .filter((name) => name !== 'all');
}

function mountsOf({ configuration, addCaveat }: Input): Storage['mounts'] {
  return allMountsOf(configuration).map((mount) => {
    const { params, at } = mount;
    const resource = ownerOf(configuration, mount);
    const type = valueOf(params, 'fstype') ?? 'ext4';
    if (!fileSystemTypes.includes(type))
      throw new NoTwinError(at, `twins do not support ${type}`, 'use ext4 or xfs in a copy of the files');
    if (valueOf(params, 'fstype') === undefined) addCaveat(at, 'fstype is not set, so the twin uses ext4.');
    const word = (name: string): string => plainWord(valueOf(params, name), `the ${name}`, at);
    return { resource, type, device: word('device'), directory: word('directory') };
  });
}

/**
 * Returns the volume group and logical volume that a path names; undefined unless a cluster resource
 * activates that group.
 */
function logicalVolume(configuration: Configuration, path: string): Device['logical'] {
  const mapped = /^\/dev\/mapper\/(.*?[^-])-([^-].*)$/.exec(path)?.map((each) => each.replaceAll('--', '-'));
  const [, group = '', name = ''] = mapped ?? /^\/dev\/([^/]+)\/([^/]+)$/.exec(path) ?? [];
  const activated = paramsOf(configuration, 'volumes', 'volgrpname', 'vgname');
  return activated.some(({ value }) => value === group) ? { group, name } : undefined;
}

/** Assigns a shared disk to each device. The logical volumes of a volume group share one disk. */
function sharedDevicesOf({ configuration }: Input, used: readonly Pick<Device, 'path' | 'user'>[]): Device[] {
  const disks: string[] = [];
  return used.map(({ path, user }) => {
    if (!path.startsWith('/dev/'))
      throw new NoTwinError(
        user.at,
        `${path} is neither DRBD nor a disk`,
        'name a device below /dev in a copy of the files',
      );
    const logical = logicalVolume(configuration, path);
    const disk = logical?.group ?? path;
    if (!disks.includes(disk)) disks.push(disk);
    return { path, user, minor: disks.indexOf(disk), ...(logical && { logical }) };
  });
}

function devicesOf({ configuration }: Input, used: readonly Pick<Device, 'path' | 'user'>[]): Device[] {
  const taken = new Set(used.map(({ path }) => minorOf(configuration, path)));
  const minorByGroup = new Map<string, number>();
  return used.map(({ path, user }, n) => {
    const direct = minorOf(configuration, path);
    if (direct !== undefined) return { path, user, minor: direct };
    const [, resource, number = '0'] = /^\/dev\/drbd\/by-res\/([^/]+)(?:\/(\d+))?$/.exec(path) ?? [];
    // No file gives the minor of this device, so it gets a high number, which the other devices are unlikely
    // to have.
    if (resource !== undefined)
      return { path, user, minor: 200 + n, volume: { resource, number: Number(number) } };
    const logical = logicalVolume(configuration, path);
    const group = logical?.group ?? '';
    const names = drbdNames(movingWith(configuration, user));
    const candidates = (configuration.drbd?.resources ?? [])
      .filter((each) => names.includes(each.name))
      .flatMap(minorsOf);
    const minor = minorByGroup.get(group) ?? candidates.find((each) => !taken.has(each));
    const isDrbdDefined = (configuration.drbd?.resources.length ?? 0) > 0;
    if (isDrbdDefined && names.length === 0 && drbdNames(resourcesOf(configuration)).length > 0)
      throw new NoTwinError(
        user.at,
        `${path} seems to be a shared disk, and a twin has either DRBD or shared disks`,
        'test the services on each kind of storage with a copy of the files that has only those',
      );
    if (logical === undefined || minor === undefined)
      throw new NoTwinError(
        user.at,
        `the files do not show that ${path} is on DRBD`,
        'add the DRBD configuration, or name the device /dev/drbd<number>',
      );
    taken.add(minor);
    minorByGroup.set(group, minor);
    return { path, user, minor, logical };
  });
}

/**
 * Returns DRBD resources for devices that the files do not define. Configurations from forums often lack
 * drbd.conf.
 */
function addedResources(
  { configuration, mainFile, addCaveat }: Input,
  servers: readonly Server[],
  networks: Networks,
  devices: readonly Device[],
): DrbdResource[] {
  const given = configuration.drbd?.resources ?? [];
  const undefinedDevices = devices.filter(({ minor }) => !given.flatMap(minorsOf).includes(minor));
  const withUndefinedName = resourcesOf(configuration, 'drbd').filter((each) =>
    drbdNames([each]).some((name) => !given.some((known) => known.name === name)),
  );
  const firstUser = undefinedDevices[0]?.user ?? withUndefinedName[0];
  if (given.length > 0 && firstUser !== undefined)
    throw new NoTwinError(
      firstUser.at,
      `the DRBD files do not define ${undefinedDevices[0]?.path ?? drbdNames([firstUser]).join('')}`,
      `they define only ${given.map(({ name }) => name).join(', ')}; add the missing file`,
    );
  const volumesByName = new Map(
    drbdNames(withUndefinedName).map((name) => [name, [] as Pick<Volume, 'number' | 'minor'>[]]),
  );
  for (const { user, minor, volume } of undefinedDevices) {
    const names = drbdNames(movingWith(configuration, user));
    const name =
      volume?.resource ?? names.find((each) => volumesByName.get(each)?.length === 0) ?? names[0] ?? 'r0';
    const numbers = volumesByName.get(name) ?? [];
    volumesByName.set(name, [...numbers, { number: volume?.number ?? numbers.length, minor }]);
  }
  return [...volumesByName].map(([name, numbers], n) => {
    const at = firstUser?.at ?? mainFile;
    addCaveat(
      at,
      `The files do not define the DRBD resource ${plainWord(name, 'the name', at)}; the twin adds it, with no resource-specific options.`,
      { what: `default options for the DRBD resource ${name}`, when: always },
    );
    const numbered = numbers.length > 0 ? numbers : [{ number: 0, minor: 100 + n }];
    const volumes = numbered.map((one) => ({
      ...one,
      disk: `/dev/lab/disk${one.minor}`,
      metaDisk: 'internal',
    }));
    const hosts = servers.map(({ host }, s) => ({
      name: host,
      address: networks.all[0].addresses[s] ?? '',
      port: 7788 + n,
      volumes,
      at,
    }));
    return { name, options: configuration.drbd?.common ?? [], hosts, at };
  });
}
