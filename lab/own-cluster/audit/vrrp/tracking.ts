// What a vrrp_instance tracks, and what keepalived ignores. The rules are those of vrrp.c and vrrp_track.c in
// keepalived 2.2.7.
import {
  entriesOf,
  subjectOf,
  type Section,
  type Instance,
  type Keepalived,
} from '../../model/keepalived.ts';
import { optionOf, valueOf, type Option, type Place } from '../../source.ts';

export type IgnoredBecause =
  | 'undefined'
  | 'defined-later'
  | 'untracked'
  | 'only-on-peer'
  | 'sync-group'
  | 'owner'
  | 'no-program'
  | 'never-fails';

export interface Tracked {
  kind: 'check' | 'process' | 'interface';
  name: string;
  /** With 0, a failure makes the instance give up its addresses. Otherwise it only changes the priority. */
  weight: number;
  at: Place;
  /** Why a failure has no effect at all. */
  ignoredBecause?: IgnoredBecause;
  /** True for a check whose command can never succeed. */
  alwaysFails?: boolean;
}

/** @param isOwner true if the instance has the priority 255, which no weight changes */
export function trackedBy(keepalived: Keepalived, instance: Instance, isOwner: boolean): Tracked[] {
  const own = listedIn(keepalived, instance.section)
    .filter((each) => !isOwnInterface(each, instance))
    .map((each) => withoutUnusableWeight(each, instance, isOwner));
  const ofGroup = trackedByGroup(keepalived, instance);
  // It is enough to try an unused check with one instance.
  const untracked = instance === keepalived.instances[0] ? untrackedChecks(keepalived) : [];
  return merged([...own, ...interfacesInUse(instance), ...ofGroup, ...untracked]);
}

/** keepalived drops the weights in a sync group's own lists if a member is an owner. */
function trackedByGroup(keepalived: Keepalived, { group }: Instance): Tracked[] {
  if (group === undefined) return [];
  const hasOwner = keepalived.instances.some((each) => each.group === group && ownsAddresses(each));
  return listedIn(keepalived, group).map((each) => (hasOwner ? { ...each, weight: 0 } : each));
}

/**
 * Returns a check that both an instance and its sync group track without a weight. keepalived then waits for
 * two first results, and gets only one.
 */
export function trackedTwice(keepalived: Keepalived, instance: Instance): Tracked | undefined {
  const isAwaited = ({ kind, weight, ignoredBecause }: Tracked): boolean =>
    kind === 'check' && weight === 0 && ignoredBecause === undefined;
  const ofGroup = trackedByGroup(keepalived, instance).filter(isAwaited);
  return listedIn(keepalived, instance.section)
    .filter(isAwaited)
    .find(({ name }) => ofGroup.some((each) => each.name === name));
}

export const ownerPriority = 255;
const defaultPriority = 100;

/** Returns the priority before any weight. */
export function configuredPriority({ options }: Instance): number {
  const written = valueOf(options, 'priority');
  if (written === undefined) return valueOf(options, 'state') === 'MASTER' ? ownerPriority : defaultPriority;
  const priority = Number(written);
  return Number.isInteger(priority) && priority >= 1 && priority <= ownerPriority
    ? priority
    : defaultPriority;
}

const ownsAddresses = (instance: Instance): boolean => configuredPriority(instance) === ownerPriority;

/** Returns the entries of track_script, track_process and track_interface in an instance or a sync group. */
function listedIn({ checks, processes }: Keepalived, section: Section): Tracked[] {
  const defined = (kind: Tracked['kind'], entry: Option, definitions: readonly Section[]): Tracked => {
    const name = subjectOf(entry);
    const definition = definitions.find((each) => each.name === name);
    const weight = weightIn(entry) ?? parseInt(valueOf(definition?.options, 'weight') ?? '0');
    const tracked = { kind, name, weight, at: entry.at };
    if (definition === undefined) return { ...tracked, ignoredBecause: 'undefined' };
    return definition.position > section.position ? { ...tracked, ignoredBecause: 'defined-later' } : tracked;
  };
  return [
    ...entriesOf(section.options, 'track_script').map((entry) => defined('check', entry, checks)),
    ...entriesOf(section.options, 'track_process').map((entry) => defined('process', entry, processes)),
    ...entriesOf(section.options, 'track_interface').map((entry) =>
      trackedInterface(subjectOf(entry), entry.at, weightIn(entry)),
    ),
  ];
}

function weightIn({ value }: Option): number | undefined {
  const written = / weight ([-+]?\d+)/.exec(value)?.[1];
  return written === undefined ? undefined : Number(written);
}

function trackedInterface(name: string, at: Place, weight = 0): Tracked {
  return { kind: 'interface', name, weight, at };
}

function isOwnInterface({ kind, name }: Tracked, { options }: Instance): boolean {
  return kind === 'interface' && name === valueOf(options, 'interface');
}

function withoutUnusableWeight(tracked: Tracked, { group }: Instance, isOwner: boolean): Tracked {
  if (tracked.weight === 0 || tracked.ignoredBecause !== undefined) return tracked;
  const allowsWeights =
    optionOf(group?.options, 'sync_group_tracking_weight', 'global_tracking') !== undefined;
  if (tracked.kind === 'check' && group !== undefined && !allowsWeights)
    return { ...tracked, ignoredBecause: 'sync-group' };
  return isOwner ? { ...tracked, ignoredBecause: 'owner' } : tracked;
}

/**
 * Returns the interfaces that keepalived tracks unasked: that of the instance, and those of its addresses.
 */
function interfacesInUse({ options }: Instance): Tracked[] {
  const primary = optionOf(options, 'interface');
  const tracksPrimary = primary !== undefined && optionOf(options, 'dont_track_primary') === undefined;
  const ofAddresses = addressEntries(options).flatMap(({ value, at }) => {
    const device = / dev (\S+)/.exec(value)?.[1];
    const isTracked = device !== undefined && device !== primary?.value && !/ no[_-]track\b/.test(value);
    return isTracked ? trackedInterface(device, at) : [];
  });
  return tracksPrimary ? [trackedInterface(primary.value, primary.at), ...ofAddresses] : ofAddresses;
}

export function addressEntries(options: readonly Option[]): Option[] {
  return [...entriesOf(options, 'virtual_ipaddress'), ...entriesOf(options, 'virtual_ipaddress_excluded')];
}

function untrackedChecks({ checks, instances }: Keepalived): Tracked[] {
  const tracked = new Set(
    instances.flatMap(({ options }) => entriesOf(options, 'track_script')).map(subjectOf),
  );
  return checks
    .filter(({ name }) => !tracked.has(name))
    .map(({ name, at }) => ({ kind: 'check', name, weight: 0, at, ignoredBecause: 'untracked' }));
}

/** Keeps one entry for each thing. An entry without a weight stays; any other yields to a later one. */
function merged(all: readonly Tracked[]): Tracked[] {
  const byName = new Map<string, Tracked>();
  for (const tracked of all) {
    const key = `${tracked.kind} ${tracked.name}`;
    const earlier = byName.get(key);
    const isEarlierUnused = earlier === undefined || earlier.ignoredBecause !== undefined;
    const overrides = earlier?.weight !== 0 && tracked.ignoredBecause === undefined;
    if (isEarlierUnused || overrides) byName.set(key, tracked);
  }
  return [...byName.values()];
}
