// The settings of a vrrp_instance as keepalived applies them, after vrrp_complete_instance in its vrrp.c.
import { entriesOf, subjectOf } from '../../formats/keepalived-blocks.ts';
import type { Instance, Keepalived } from '../../formats/keepalived.ts';
import { optionOf, valueOf, type Option } from '../../source.ts';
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

export function routersOf(server: string, keepalived: Keepalived): Router[] {
  return keepalived.instances.map((instance) => routerOf(server, keepalived, instance));
}

function routerOf(server: string, keepalived: Keepalived, instance: Instance): Router {
  const { globals } = keepalived;
  const { options } = instance;
  const id = valueOf(options, 'virtual_router_id') ?? '';
  const addresses = addressEntries(options).map(subjectOf);
  const advertised = entriesOf(options, 'virtual_ipaddress').map(subjectOf).sort();
  const priority = configuredPriority(instance);
  const isOwner = priority === ownerPriority;
  const isStrict = isStrictMode(options, globals);
  const hasStateMaster = isOwner || (valueOf(options, 'state') === 'MASTER' && !isStrict);
  const isIPv6 = advertised.some((address) => address.includes(':'));
  const version = valueOf(options, 'version') ?? (isIPv6 ? '3' : (valueOf(globals, 'vrrp_version') ?? '2'));
  const authentication = isStrict || version === '3' ? 'none' : authenticationOf(options);
  const startsAsMaster = isOwner || (hasStateMaster && authentication !== 'AH');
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
    tracked: trackedBy(keepalived, instance, isOwner),
    trackedTwice: trackedTwice(keepalived, instance),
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

function isStrictMode(options: readonly Option[], globals: readonly Option[]): boolean {
  const own = valueOf(options, 'strict_mode');
  return own === undefined ? optionOf(globals, 'vrrp_strict') !== undefined : !/^(?:off|no|false)$/.test(own);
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

/** Returns the routers that change their state together with this one, itself included. */
export function syncedWith(router: Router, among: readonly Router[]): Router[] {
  const { group } = router.instance;
  if (group === undefined) return [router];
  return among.filter((each) => each.server === router.server && each.instance.group === group);
}

export function shareAddress(one: Router, other: Router): boolean {
  return one.addresses.some((address) => other.addresses.includes(address));
}
