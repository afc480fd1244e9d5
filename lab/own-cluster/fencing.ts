import type { Configuration } from './cluster.ts';
import type { Resource } from './model/resource.ts';
import { propertyOf } from './model/cib.ts';
import { sectionsOf } from './model/corosync.ts';
import { corosyncOf } from './nodes.ts';
import { locationsOf, metaOf, resourcesOf } from './resources.ts';
import { isOff, isOn, optionOf, secondsOf, valueOf, type Option, type Place } from './source.ts';
import { hasPlaceholder } from './placeholders.ts';
import { attribute, descendantsOf, type Element } from '../util/xml/element.ts';
import { unlessThrows } from '../util/errors.ts';

export interface Sbd {
  at: Place;
  /** Empty if SBD uses only a watchdog. */
  disks: string[];
  /**
   * The watchdog timeout. If SBD uses disks, this is the value in their header. Undefined if the files do not
   * show it.
   */
  watchdog: Option | undefined;
  msgwait: Option | undefined;
}

/** The default watchdog timeout of sbd(8), in seconds. The default msgwait is twice as long. */
export const defaultWatchdogSeconds = 5;

export function isSbdDevice({ type }: Resource): boolean {
  return type === 'fence_sbd' || type === 'external/sbd';
}

export function isFencingOff({ cib }: Configuration): boolean {
  return isOff(propertyOf(cib?.properties ?? [], 'fencing-enabled')?.value);
}

/** Returns true if fencing is on only by default, and a part that lab has left out may switch it off. */
export function isFencingUnknown({ cib }: Configuration): boolean {
  return cib?.isPartial === true && propertyOf(cib.properties, 'fencing-enabled') === undefined;
}

/**
 * Returns the property priority-fencing-delay; undefined if no resource has a priority, because Pacemaker
 * then never waits.
 */
export function priorityDelayOf(configuration: Configuration): Option | undefined {
  const priorities = resourcesOf(configuration).map((each) => metaOf(configuration, each, 'priority'));
  const hasPriority = priorities.some((each) => (each?.value ?? '0') !== '0');
  return hasPriority ? optionOf(configuration.cib?.properties, 'priority-fencing-delay') : undefined;
}

/**
 * Returns the property stonith-watchdog-timeout (or its newer name); undefined if Pacemaker does not rely on
 * a watchdog.
 */
export function watchdogPropertyOf({ cib }: Configuration): Option | undefined {
  const option = propertyOf(cib?.properties ?? [], 'fencing-watchdog-timeout');
  return option === undefined || secondsOf(option.value) === 0 ? undefined : option;
}

/** The files of SBD override the commands that have once set it up. */
export function sbdOptionsOf({ cib, sbd }: Configuration): Option[] {
  return [...(cib?.sbd ?? []), ...sbd];
}

/**
 * Returns undefined if the servers do not run SBD. Pacemaker sets have-watchdog at run time, so only a live
 * CIB has that property.
 */
export function sbdOf(configuration: Configuration): Sbd | undefined {
  const { cib } = configuration;
  const sbd = sbdOptionsOf(configuration);
  const devices = resourcesOf(configuration, 'fence').filter(isSbdDevice);
  const haveWatchdog = optionOf(cib?.properties, 'have-watchdog');
  if (devices.length === 0 && haveWatchdog !== undefined && !isOn(haveWatchdog.value)) return undefined;
  const evidence =
    devices[0] ?? haveWatchdog ?? watchdogPropertyOf(configuration) ?? optionOf(sbd, 'SBD_DEVICE');
  if (cib === undefined || evidence === undefined) return undefined;
  const named = valueOf(sbd, 'SBD_DEVICE') ?? valueOf(devices[0]?.params, 'devices', 'sbd_device');
  const disks =
    named?.split(/[;,\s]+/).filter((each) => each !== '') ?? devices.slice(0, 1).map(() => '/dev/lab/sbd');
  return {
    at: evidence.at,
    disks,
    watchdog: optionOf(sbd, disks.length > 0 ? 'watchdog' : 'SBD_WATCHDOG_TIMEOUT'),
    msgwait: optionOf(sbd, 'msgwait'),
  };
}

/** The quorum device of Corosync. Times are in milliseconds, with the defaults of corosync-qdevice(8). */
export function quorumDeviceOf(
  configuration: Configuration,
): { at: Place; host: Option | undefined; syncMs: number } | undefined {
  const corosync = corosyncOf(configuration);
  const [device] = sectionsOf(corosync, 'quorum.device');
  if (device === undefined) return undefined;
  return {
    at: device.at,
    host: optionOf(corosync?.options, 'quorum.device.net.host'),
    syncMs: Number(valueOf(device.options, 'sync_timeout') ?? 30_000),
  };
}

/** Returns true for fence devices that are meant for tests, or that cannot switch off a server that hangs. */
export function isUnreliableFenceAgent(type: string): boolean {
  return /^(?:null|suicide|(?:external\/|fence_)?ssh|fence_dummy|fence_kdump|external\/kdumpcheck)$/.test(
    type,
  );
}

export function isStopped(configuration: Configuration, device: Resource): boolean {
  return metaOf(configuration, device, 'target-role')?.value.toLowerCase() === 'stopped';
}

/**
 * Returns the ids of the devices in each fencing level of a node, in the order in which Pacemaker tries the
 * levels.
 */
export function fencingLevelsOf({ cib }: Configuration, node: string): string[][] {
  const isNode = (name: string) => name.toLowerCase() === node.toLowerCase();
  const matches = (pattern: string) => pattern !== '' && unlessThrows(() => new RegExp(pattern).test(node));
  const nodeAttributes = descendantsOf(cib?.configuration, 'node')
    .filter((each) => isNode(attribute(each, 'uname')))
    .flatMap((each) => descendantsOf(each, 'nvpair'))
    .map((pair) => `${attribute(pair, 'name')}=${attribute(pair, 'value')}`);
  const isForNode = (level: Element) =>
    isNode(attribute(level, 'target')) ||
    matches(attribute(level, 'target-pattern')) ||
    nodeAttributes.includes(`${attribute(level, 'target-attribute')}=${attribute(level, 'target-value')}`);
  return descendantsOf(cib?.configuration, 'fencing-level')
    .filter(isForNode)
    .toSorted((a, b) => Number(attribute(a, 'index')) - Number(attribute(b, 'index')))
    .map((each) => attribute(each, 'devices').split(','));
}

/** Parses a delay of a fence device: one duration for all nodes, or one per node, e.g. `nfs1:0s;nfs2:5s`. */
export function delaySecondsFor(node: string, value = '0'): number {
  const own = value.split(/[;\s]/).find((each) => !each.includes(':') || each.startsWith(`${node}:`));
  return secondsOf(own?.replace(/.*:/, '') ?? '0');
}

/**
 * Returns the devices with which Pacemaker can fence a node, judging by their parameters, location bans and
 * fencing levels.
 */
export function devicesThatCanFence(configuration: Configuration, node: string, nodes: string[]): Resource[] {
  return devicesMeantFor(configuration, node, nodes, () => false);
}

/** Like `devicesThatCanFence`, but also counts the unreliable devices for which `counts` returns true. */
export function devicesMeantFor(
  configuration: Configuration,
  node: string,
  nodes: string[],
  counts: (unreliable: Resource) => boolean,
): Resource[] {
  const others = nodes.filter((each) => each !== node);
  const locations = locationsOf(configuration);
  // In an opt-in cluster, a device needs a location constraint. One with a pattern or a set may cover it.
  const isOptIn =
    !isOn(valueOf(configuration.cib?.properties, 'symmetric-cluster') ?? 'true') &&
    locations.every((each) => attribute(each, 'rsc') !== '');
  const able = resourcesOf(configuration, 'fence').filter((device) => {
    const { type, params } = device;
    const ids = [device, ...device.parents].map(({ id }) => id);
    const hostsIn = (name: string): string[] =>
      valueOf(params, name)
        ?.toLowerCase()
        .match(/(?<=^|[\s,;])[^\s,;:=]+/g) ?? [];
    const pacemakerHosts = ['pcmk_host_list', 'pcmk_host_map'].flatMap(hostsIn);
    // `hostlist` and `hostname` name the targets of cluster-glue plugins, so ignore them for fence_* agents.
    const pluginHosts = type.startsWith('fence_') ? [] : ['hostlist', 'hostname'].flatMap(hostsIn);
    const named = [pacemakerHosts, pluginHosts].find(({ length }) => length > 0);
    const isListed =
      (valueOf(params, 'pcmk_host_check') ?? 'static-list') !== 'static-list' ||
      (named?.some((each) => each === node.toLowerCase() || hasPlaceholder(each)) ?? true);
    const own = locations.filter((each) => ids.includes(attribute(each, 'rsc')));
    const isBanned = (other: string): boolean =>
      (isOptIn && own.length === 0) || own.some((each) => bans(each, other));
    return (
      isListed &&
      (!isUnreliableFenceAgent(type) || counts(device)) &&
      !isStopped(configuration, device) &&
      !others.every(isBanned)
    );
  });
  // If a node has levels, Pacemaker uses no other device, and a level succeeds only if all its devices do.
  const levels = fencingLevelsOf(configuration, node);
  const working = levels.filter((ids) => ids.every((id) => able.some((each) => each.id === id))).flat();
  return able.filter(({ id }) => levels.length === 0 || working.includes(id));
}

/**
 * Returns true if a location constraint always bans its resource from a node. Of rules, only comparisons of
 * node names count.
 */
export function bans(location: Element, node: string): boolean {
  const matches = ({ tag, attributes, children }: Element): boolean => {
    if (tag === 'rule')
      return attributes['boolean-op'] === 'or'
        ? children.some(matches)
        : children.length > 0 && children.every(matches);
    const { attribute: compared, operation, value = '' } = attributes;
    if (compared !== '#uname') return attributes['node'] === node;
    return operation === (value.toLowerCase() === node.toLowerCase() ? 'eq' : 'ne');
  };
  return [location, ...location.children].some(
    (each) => attribute(each, 'score') === '-INFINITY' && matches(each),
  );
}
