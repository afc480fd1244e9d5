import { isIP, isIPv4 } from 'node:net';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { sectionsOf } from '../../../lab/own-cluster/model/corosync.ts';
import { managerOf, resourcesOf } from '../../../lab/own-cluster/resources.ts';
import { unreadable, valueOf, type Place } from '../../../lab/own-cluster/source.ts';
import { resolved } from '../basics/hosts-file.ts';
import { NoTwinError, type Input } from '../basics/input.ts';
import { commonPrefix } from '../../../lab/util/ipv4.ts';
import { prefixOfMask } from '../basics/ipv4.ts';
import { reservedCardName } from './network-cards.ts';
import type { Servers } from './servers.ts';

/**
 * What one line of the user's files reveals about a network. No file describes the networks, so they are
 * derived from these hints.
 */
export interface Hint {
  use: 'service' | 'replication' | 'heartbeat' | 'storage' | 'other';
  nic?: string | undefined;
  prefix?: number | undefined;
  /** The address or host name of each server, indexed like `Servers`. */
  ofServers?: (string | undefined)[];
  /** The peer address from a `ucast` line in ha.cf. It may belong to either server. */
  ofPeer?: string;
  /** Any other address in the network. */
  address?: string | undefined;
  at: Place;
}

/**
 * Collects the hints from all the user's files. `service` is the resource with the address that the clients
 * use.
 */
export function networkHints(input: Input, servers: Servers, service: Resource): Hint[] {
  const { configuration } = input;
  const rings = corosyncHints(input, servers);
  const hints: Hint[] = [
    ...resourcesOf(configuration, 'address')
      .filter(({ type }) => type !== 'azure-lb')
      .map((resource): Hint => {
        const address = valueOf(resource.params, 'ip') ?? '';
        if (!isIPv4(address))
          throw new NoTwinError(resource.at, `'${address}' is not an IPv4 address`, 'twins have only IPv4');
        const prefix = prefixOfMask(valueOf(resource.params, 'cidr_netmask'));
        return {
          use: resource === service ? 'service' : 'other',
          nic: valueOf(resource.params, 'nic')?.replace(/:.*/, ''),
          prefix: prefix === 32 ? undefined : prefix,
          address,
          at: resource.at,
        };
      }),
    ...(rings.length > 0 ? rings : nodeNameHints(input, servers)),
    ...(configuration.drbd?.resources ?? []).map(({ hosts, at }): Hint => ({
      use: 'replication',
      ofServers: servers.map(({ host }) => hosts.find(({ name }) => name === host)?.address),
      at,
    })),
    ...heartbeatHints(input, servers),
    ...keepalivedHints(input, servers),
  ];
  for (const { nic, at, ofServers = [] } of hints) {
    if (nic === 'lo')
      throw new NoTwinError(
        at,
        'an address on lo needs a load balancer',
        'replace lo in a copy of the files',
      );
    if (nic !== undefined && reservedCardName.test(nic))
      throw new NoTwinError(at, `lab needs the name ${nic} for itself`, 'replace it in a copy of the files');
    if (nic !== undefined && !/^\w[\w.-]{0,14}$/.test(nic))
      throw unreadable(
        at,
        `Linux does not allow the name '${nic}' for a network card`,
        'use up to 15 letters, digits, dots and hyphens',
      );
    const unreachable = ofServers.find((each = '') => isIP(each) === 6 || /^(?:127|0)\./.test(each));
    if (unreachable !== undefined)
      throw new NoTwinError(
        at,
        `the other server could not reach ${unreachable}`,
        'twins need the IPv4 addresses of the servers',
      );
  }
  return [...hints, ...hostsFileHints(input, servers, hints)];
}

/**
 * Returns the servers' addresses from /etc/hosts, if they are in a known network and no other file has them.
 */
function hostsFileHints(input: Input, servers: Servers, hints: readonly Hint[]): Hint[] {
  const ofServers = servers.map(({ host }) => resolved(input, host));
  if (!ofServers.every((address) => isIPv4(address))) return [];
  const given = hints.flatMap((hint) => hint.ofServers ?? []).map((name = '') => resolved(input, name));
  if (ofServers.some((address) => given.includes(address))) return [];
  const neighbour = hints.find(({ address, ofPeer, ofServers: others = [], prefix = 24 }) => {
    const known = resolved(input, address ?? ofPeer ?? others[0] ?? '');
    return isIPv4(known) && commonPrefix([known, ...ofServers]) >= prefix;
  });
  if (neighbour === undefined) return [];
  return [{ use: neighbour.use, prefix: neighbour.prefix, ofServers, at: neighbour.at }];
}

function corosyncHints({ configuration: { corosync, cib }, mainFile }: Input, servers: Servers): Hint[] {
  const interfaces = sectionsOf(corosync, 'totem.interface');
  const members = sectionsOf(corosync, 'totem.interface.member').map(({ options }) =>
    valueOf(options, 'memberaddr'),
  );
  return [0, 1, 2, 3, 4, 5, 6, 7].flatMap((ring) => {
    const ofServers = servers.map(
      ({ entry, member }, n) =>
        valueOf(entry, `ring${ring}_addr`) ??
        cib?.nodes.find(({ name }) => name === member)?.addresses[ring] ??
        members[servers.length * ring + n],
    );
    const address = valueOf(interfaces[ring]?.options, 'bindnetaddr');
    if (ofServers[0] === undefined && address === undefined) return [];
    return {
      use: 'heartbeat',
      ofServers,
      address: isIPv4(ofServers[0] ?? '') ? undefined : address,
      at: corosync?.sections[0]?.at ?? mainFile,
    };
  });
}

/** Without addresses of its own, Corosync uses those that the names of the nodes resolve to. */
function nodeNameHints(input: Input, servers: Servers): Hint[] {
  const { cib, haCf } = input.configuration;
  const ofServers = servers.map(({ member }) => member);
  const isKnown = ofServers.every((name) => isIPv4(resolved(input, name)));
  const usesCorosync = cib !== undefined && haCf === undefined;
  return usesCorosync && isKnown ? [{ use: 'heartbeat', ofServers, at: input.mainFile }] : [];
}

function heartbeatHints(input: Input, servers: Servers): Hint[] {
  return servers
    .flatMap(({ configuration }) => configuration.haCf ?? [])
    .flatMap(({ name, value, at }): Hint[] => {
      const [nic = '', ...rest] = value.split(' ');
      if (name === 'ucast') return [{ use: 'heartbeat', nic, ofPeer: resolved(input, rest[0] ?? ''), at }];
      const nics = name === 'mcast' ? [nic] : name === 'bcast' || name === 'udp' ? [nic, ...rest] : [];
      return nics.map((each) => ({ use: 'heartbeat', nic: each, at }));
    });
}

function keepalivedHints({ configuration }: Input, servers: Servers): Hint[] {
  if (managerOf(configuration) !== 'keepalived') return [];
  return (configuration.keepalived?.instances ?? []).flatMap(({ options, at }): Hint[] => {
    const ends = [valueOf(options, 'unicast_src_ip'), valueOf(options, 'unicast_peer')];
    const ofServers = servers[vrrpOwner(configuration)] === servers[0] ? ends : ends.toReversed();
    // keepalived does not start if it lacks any interface that its file names.
    const others = options.flatMap(({ name, value, at: place }) => {
      const nic = (name === 'track_interface' ? /^(\S+)/ : /\bdev (\S+)/).exec(value)?.[1];
      const isFurther =
        /^(?:track_interface|virtual_ipaddress_excluded|virtual_routes)$/.test(name) &&
        ![undefined, 'lo', valueOf(options, 'interface')].includes(nic);
      return isFurther ? ({ use: 'other', nic, at: place } as const) : [];
    });
    return [{ use: 'heartbeat', nic: valueOf(options, 'interface'), ofServers, at }, ...others];
  });
}

/**
 * Returns the index (0 or 1) of the server that this keepalived.conf belongs to, judging by its unicast
 * addresses.
 */
export function vrrpOwner({ keepalived, drbd }: Configuration): number {
  const options = keepalived?.instances[0]?.options;
  const [first, second] = drbd?.resources[0]?.hosts.map(({ address }) => address) ?? [];
  return Number(
    (second !== undefined && valueOf(options, 'unicast_src_ip') === second) ||
      (first !== undefined && valueOf(options, 'unicast_peer') === first),
  );
}
