// The settings of a vrrp_instance as keepalived applies them, after vrrp_complete_instance in its vrrp.c.
import { memoised } from '../../../util/memoised.ts';
import { entriesOf, subjectOf, type Instance, type Keepalived } from '../../model/keepalived.ts';
import { optionOf, valueOf, type Option } from '../../source.ts';
import { defectOf } from './check-commands.ts';
import { isKnownBefore, type Installed, type Release } from './release.ts';
import { lacksOfStandby, standbyFailureOf, type StandbyFailure } from './standby-checks.ts';
import {
  addressEntries,
  configuredPriority,
  ownerPriority,
  trackedBy,
  trackedTwice,
  type Tracked,
} from './tracking.ts';

/** One vrrp_instance on one server. */
export interface Router {
  server: string;
  instance: Instance;
  /** Its virtual_router_id. */
  id: string;
  interface: string | undefined;
  /** What it holds as master. An instance without addresses holds its role, e.g. `virtual router 51`. */
  addresses: string[];
  /** The addresses that its adverts list, sorted. */
  advertised: string[];
  priority: number;
  preempts: boolean;
  /** True if it hardly waits for adverts when keepalived starts. */
  startsAsMaster: boolean;
  tracked: Tracked[];
  /** A check that keeps it from ever starting. */
  trackedTwice: Tracked | undefined;
  /** What fails while it is not master. */
  failsAsStandby: StandbyFailure[];
  /** The option because of which it drops the packets to its own addresses. */
  dropsTraffic: Option | undefined;
  /** The option that turns strict mode on. */
  strictMode: Option | undefined;
  release: Release;
  isIPv6: boolean;
  version: string;
  advertSeconds: number;
  /** PASS, AH or none. */
  authentication: string;
  /** Equal for routers with the same auth_pass. It is not the password itself. */
  passwordId: string;
  /** The address from which it sends, if the file names it. */
  source: string | undefined;
  /** Empty with multicast. */
  peers: string[];
  checksSource: boolean;
  multicastGroup: string;
}

const defaultMulticastGroup = '224.0.0.18';

export function routersOf(server: string, keepalived: Keepalived, installed: Installed = {}): Router[] {
  return keepalived.instances.map((instance) => routerOf(server, keepalived, instance, installed));
}

function routerOf(server: string, keepalived: Keepalived, instance: Instance, installed: Installed): Router {
  const { release } = installed;
  const { globals } = keepalived;
  const { options } = instance;
  const id = valueOf(options, 'virtual_router_id') ?? '';
  const addresses = addressEntries(options).map(subjectOf);
  const advertised = entriesOf(options, 'virtual_ipaddress').map(subjectOf).sort();
  const priority = configuredPriority(instance);
  const isOwner = priority === ownerPriority;
  const strictMode = isKnownBefore(release, '1.2.20') ? undefined : strictModeOf(options, globals);
  const isStrict = strictMode !== undefined;
  const hasStateMaster = isOwner || (valueOf(options, 'state') === 'MASTER' && !isStrict);
  const isIPv6 = advertised.some((address) => address.includes(':'));
  const version = valueOf(options, 'version') ?? (isIPv6 ? '3' : (valueOf(globals, 'vrrp_version') ?? '2'));
  const authentication = isStrict || version === '3' ? 'none' : authenticationOf(options);
  const startsAsMaster = isOwner || (hasStateMaster && authentication !== 'AH');
  const tracked = trackedBy(keepalived, instance, isOwner).map((each) =>
    asItRuns(each, keepalived, installed),
  );
  const canDrop = !isOwner && addresses.length > 0 && !lacksFirewallChain(globals, release);
  return {
    server,
    instance,
    id,
    interface: valueOf(options, 'interface'),
    addresses: addresses.length > 0 ? addresses : [`virtual router ${id}`],
    advertised,
    priority,
    preempts: startsAsMaster || optionOf(options, 'preempt', 'nopreempt')?.name !== 'nopreempt',
    startsAsMaster,
    tracked,
    trackedTwice: trackedTwice(keepalived, instance),
    failsAsStandby: standbyFailures(tracked, instance, keepalived),
    dropsTraffic: canDrop ? noAcceptOf(options, strictMode, version) : undefined,
    strictMode,
    release,
    isIPv6,
    version,
    advertSeconds: Number(valueOf(options, 'advert_int') ?? 1),
    authentication,
    passwordId: '',
    source: valueOf(options, 'unicast_src_ip', 'mcast_src_ip'),
    peers: entriesOf(options, 'unicast_peer').map(subjectOf),
    checksSource:
      optionOf([...globals, ...options], 'vrrp_check_unicast_src', 'check_unicast_src') !== undefined,
    multicastGroup:
      valueOf(options, 'mcast_dst_ip') ?? valueOf(globals, 'vrrp_mcast_group4') ?? defaultMulticastGroup,
  };
}

function asItRuns(tracked: Tracked, keepalived: Keepalived, installed: Installed): Tracked {
  if (tracked.kind !== 'check' || tracked.ignoredBecause !== undefined) return tracked;
  const effect = defectOf(keepalived, tracked.name, installed)?.effect;
  if (effect === 'ignored') return { ...tracked, ignoredBecause: 'no-program' };
  if (effect === 'passes') return { ...tracked, ignoredBecause: 'never-fails' };
  return effect === 'fails' ? { ...tracked, alwaysFails: true } : tracked;
}

function standbyFailures(
  all: readonly Tracked[],
  instance: Instance,
  keepalived: Keepalived,
): StandbyFailure[] {
  const lacks = lacksOfStandby(instance);
  return all.flatMap((tracked) => {
    const works = tracked.ignoredBecause === undefined && tracked.alwaysFails !== true;
    return works ? (standbyFailureOf(tracked, lacks, keepalived) ?? []) : [];
  });
}

function strictModeOf(options: readonly Option[], globals: readonly Option[]): Option | undefined {
  const own = optionOf(options, 'strict_mode');
  if (own === undefined) return optionOf(globals, 'vrrp_strict');
  return /^(?:off|no|false)$/.test(own.value) ? undefined : own;
}

/** In strict mode, `accept` counts only with version 3. */
function noAcceptOf(
  options: readonly Option[],
  strictMode: Option | undefined,
  version: string,
): Option | undefined {
  const own = optionOf(options, 'accept', 'no_accept');
  if (own?.name === 'no_accept') return own;
  return own !== undefined && version === '3' ? undefined : strictMode;
}

/** Before 2.0.11, vrrp_iptables without a chain switches keepalived's firewall rules off. */
function lacksFirewallChain(globals: readonly Option[], release: Release): boolean {
  return valueOf(globals, 'vrrp_iptables') === '' && isKnownBefore(release, '2.0.11');
}

/** Returns a line of the block `authentication`. */
export function authenticationLine(
  options: readonly Option[],
  name: 'auth_type' | 'auth_pass',
): Option | undefined {
  return entriesOf(options, 'authentication').findLast(({ value }) => value.startsWith(`${name} `));
}

/** keepalived ignores a type without a password. */
function authenticationOf(options: readonly Option[]): string {
  if (authenticationLine(options, 'auth_pass') === undefined) return 'none';
  return authenticationLine(options, 'auth_type')?.value.split(' ')[1] ?? 'none';
}

/** Returns a function that finds routers by a key. It indexes each list once, because lists can be long. */
function lookupBy(keysOf: (router: Router) => string[]): (key: string, among: readonly Router[]) => Router[] {
  const indexOf = memoised((among: readonly Router[]): Map<string, Router[]> => {
    const entries = among.flatMap((router) => keysOf(router).map((key) => ({ key, router })));
    const groups = [...Map.groupBy(entries, ({ key }) => key)];
    return new Map(groups.map(([key, same]) => [key, same.map(({ router }) => router)]));
  });
  return (key, among) => indexOf(among).get(key) ?? [];
}

const unitOf = ({ server, instance: { group, section } }: Router): string =>
  `${server} ${(group ?? section).position}`;
const inUnit = lookupBy((router) => [unitOf(router)]);
const withId = lookupBy(({ id }) => [id]);
export const withAddress = lookupBy(({ addresses }) => addresses);

/** Returns the routers that change their state together with this one, itself included. */
export const syncedWith = (router: Router, among: readonly Router[]): Router[] =>
  inUnit(unitOf(router), among);

/** Returns the routers with the same virtual_router_id, itself included. No others can hear it. */
export const withSameId = ({ id }: Router, among: readonly Router[]): Router[] => withId(id, among);

/** Returns the routers that have an address in common with this one, itself included. */
export function sharingAddressWith({ addresses }: Router, among: readonly Router[]): Router[] {
  return [...new Set(addresses.flatMap((address) => withAddress(address, among)))];
}

export function shareAddress(one: Router, other: Router): boolean {
  return one.addresses.some((address) => other.addresses.includes(address));
}
