import { isIPv4 } from 'node:net';
import type { Resource } from '../../../lab/own-cluster/model/resource.ts';
import { quorumDeviceOf } from '../../../lab/own-cluster/fencing.ts';
import { sectionsOf } from '../../../lab/own-cluster/model/corosync.ts';
import { wordsOf } from '../../../lab/own-cluster/model/heartbeat.ts';
import { hostEntriesOf } from '../../../lab/own-cluster/formats/hosts/read.ts';
import { corosyncOf } from '../../../lab/own-cluster/nodes.ts';
import { resourcesOf, paramsOf } from '../../../lab/own-cluster/resources.ts';
import type { Option } from '../../../lab/own-cluster/source.ts';
import type { Reliance } from '../../../lab/results/cluster/twin-facts.ts';
import { hasSharedData, hasStorageHelper, helpersOf, keepsNoData, type Helper } from './helpers.ts';
import { resolved } from '../basics/hosts-file.ts';
import { NoTwinError, plainWord, type Input } from '../basics/input.ts';
import { commonPrefix } from '../../../lab/util/ipv4.ts';
import { takeAddress } from '../basics/ipv4.ts';
import { networkHints, type Hint } from './network-hints.ts';
import type { Servers } from './servers.ts';
import { onNetworkFault } from '../basics/occasions.ts';
import type { Network } from './network.ts';

export interface Networks {
  all: [Network, ...Network[]];
  /** The networks that carry the heartbeats. */
  heartbeat: Network[];
  service: string;
  /** Addresses for the clients; some may stay unused. */
  clients: string[];
  helpers: Helper[];
  /** Gateways and other hosts that the cluster pings. The first client answers for them. */
  pinged: string[];
  /** The address of each name that the files use. */
  hosts: Map<string, string>;
  /** All addresses in use. */
  taken: Set<string>;
}

/** The address by which QEMU and VirtualBox reach each machine. */
const managementAddress = '10.0.2.15';

export function networksOf(input: Input, servers: Servers, service: Resource): Networks {
  const hints = networkHints(input, servers, service);
  const addressesIn = (someHints: readonly Hint[]): string[] =>
    someHints
      .flatMap(({ address, ofPeer, ofServers = [] }) => [address, ofPeer, ...ofServers])
      .map((each = '') => resolved(input, each))
      .filter((each) => isIPv4(each));
  const targets = pingTargets(input);
  const quorumHost = quorumDeviceOf(input.configuration)?.host ?? [];
  const taken = new Set([
    ...addressesIn(hints),
    ...[targets, quorumHost].flat().map(({ value }) => resolved(input, value)),
  ]);
  if (taken.has(managementAddress))
    throw new NoTwinError(
      input.mainFile,
      `lab needs ${managementAddress} for itself`,
      'replace this address in a copy of the files',
    );
  taken.add(managementAddress);
  const groups = groupByNetwork(hints, addressesIn, input);
  if (hasStorageHelper(input.configuration)) {
    const nic = hints.some((hint) => hint.nic === 'san0') ? 'lab-san0' : 'san0';
    groups.push([{ use: 'storage', nic, at: input.mainFile }]);
  }
  const nics = groups.map((group) => group.find(({ nic }) => nic !== undefined)?.nic);
  const hosts = new Map<string, string>();
  const ofOtherHosts = addressesOfOtherHosts(input);
  const take = (base: string, prefix: number): string => {
    // The address is taken from the 256 around `base`.
    const start = base.replace(/\d+$/, '');
    const isNear = (other: string): boolean => other.startsWith(start);
    const address = takeAddress(base, prefix, new Set([...taken, ...ofOtherHosts.filter(isNear)]));
    if (address === undefined)
      throw new NoTwinError(
        input.mainFile,
        `${base}/${prefix} has no room for the clients`,
        'use a larger network in a copy of the files',
      );
    taken.add(address);
    return address;
  };
  const all = groups.map((group, n): Network => {
    const known = addressesIn(group);
    const base = known[0] ?? `198.18.${n}.0`;
    const hintedPrefix = group.find((each) => each.prefix !== undefined)?.prefix ?? 24;
    const prefix = Math.max(1, Math.min(hintedPrefix, commonPrefix(known)));
    const given = servers.map((_, s) => [
      ...new Set(addressesIn(group.map(({ use, at, ofServers }) => ({ use, at, address: ofServers?.[s] })))),
    ]);
    // A ucast line names the peer, so the first server's file has the address of the second server.
    const ucastTargets = new Set(group.map(({ ofPeer = '' }) => ofPeer));
    const peers = [...ucastTargets].filter((each) => isIPv4(each) && !given.flat().includes(each));
    const ucastAddresses =
      servers[0].configuration === servers[1].configuration && peers.length === 2
        ? peers
        : [peers[1], peers[0]];
    const addresses = given.map(([own], s) => own ?? ucastAddresses[s] ?? take(base, prefix));
    const nic = (nics[n] ??=
      ['eth0', 'eth1', 'eth2', 'eth3', 'eth4'].find((each) => !nics.includes(each)) ?? `net${n}`);
    for (const { ofServers = [], at } of group)
      for (const [s, name] of ofServers.entries())
        if (name !== undefined && !isIPv4(name))
          hosts.set(plainWord(name, 'the name', at), addresses[s] ?? '');
    const uses = [...new Set(group.map(({ use }) => use))];
    const carried = uses.map((use) => (use === 'other' ? 'other addresses' : use)).join(', ');
    input.addCaveat(
      group[0]?.at ?? input.mainFile,
      `A virtual switch carries ${carried}: ${nic}, ${servers.map(({ node }, s) => `${node} ${addresses[s] ?? ''}/${prefix}`).join(', ')}.`,
      'routine',
      ...networkReliances(group, nic, input),
    );
    return {
      name: n === 0 ? 'cluster' : `network${n + 1}`,
      nic,
      prefix,
      addresses,
      aliases: given.map((each) => each.slice(1)),
      uses,
    };
  });
  const [first, ...further] = all;
  if (first === undefined || all.length > 9)
    throw new NoTwinError(input.mainFile, `the files name ${all.length} networks`, 'twins support at most 9');
  const helpers = helpersOf(input, servers, all, hosts, take);
  const takeClientNetworkAddress = (): string => take(first.addresses[0] ?? '', first.prefix);
  for (const [s, { host, member, node }] of servers.entries())
    for (const name of [host, member, node]) if (!hosts.has(name)) hosts.set(name, first.addresses[s] ?? '');
  const pinged = targets.flatMap(({ value, at }) => {
    if (!isIPv4(value) && !hosts.has(value)) {
      const known = resolved(input, value);
      hosts.set(plainWord(value, 'the name', at), isIPv4(known) ? known : takeClientNetworkAddress());
    }
    const address = hosts.get(value) ?? value;
    const isAssigned = [...all, ...helpers].some(({ addresses }) => addresses.includes(address));
    if (isAssigned || helpers.some(({ routed }) => routed === address)) return [];
    input.addCaveat(at, `The first client answers the pings to ${value}.`);
    return [address];
  });
  const address = hints.find(({ use }) => use === 'service')?.address ?? takeClientNetworkAddress();
  const otherAddresses = resourcesOf(input.configuration, 'address').slice(1, 4);
  return {
    all: [first, ...further],
    heartbeat: all.filter(({ uses }) => uses.includes('heartbeat')),
    service: address,
    clients: Array.from({ length: 2 + otherAddresses.length }, takeClientNetworkAddress),
    helpers,
    pinged: [...new Set(pinged)],
    hosts,
    taken,
  };
}

/** A network fault depends on which traffic shares a card, and on whether that card has a spare. */
function networkReliances(group: readonly Hint[], nic: string, input: Input): Reliance[] {
  const isGuessed = ({ use, nic: card, address, ofPeer, ofServers = [] }: Hint): boolean =>
    use === 'heartbeat' &&
    card === undefined &&
    ![address, ofPeer, ...ofServers].some((each = '') => isIPv4(resolved(input, each)));
  const guess: Reliance = { what: "lab's guess at the network of the heartbeats", when: onNetworkFault };
  const singleCard: Reliance = { what: 'a single card', instead: nic, when: onNetworkFault, isHarsher: true };
  return [...(group.some(isGuessed) ? [guess] : []), ...(/^(?:bond|team)/.test(nic) ? [singleCard] : [])];
}

/**
 * Returns the addresses in /etc/hosts, which the twin must not hand out. A client may get that of its
 * namesake.
 */
function addressesOfOtherHosts({ configuration }: Input): string[] {
  return hostEntriesOf(configuration)
    .filter(({ names }) => !names.some((name) => /^sv0\d$/.test(name)))
    .map(({ address }) => address);
}

function pingTargets({ configuration }: Input): Option[] {
  const lists = [
    ...paramsOf(configuration, 'ping', 'host_list'),
    ...(configuration.haCf ?? []).map((each) =>
      each.name === 'ping_group' ? { ...each, value: each.value.replace(/^\S+ /, '') } : each,
    ),
  ];
  const heuristics = sectionsOf(corosyncOf(configuration), 'quorum.device.heuristics')
    .flatMap(({ options }) => options)
    .flatMap((option) => {
      const host = /\bping\b.* (\w[\w.-]*)"?$/.exec(option.value)?.[1];
      return host === undefined ? [] : [{ ...option, name: 'ping', value: host }];
    });
  return wordsOf([...lists, ...heuristics], 'host_list', 'ping', 'ping_group').filter(
    ({ value }) => value !== '',
  );
}

/**
 * Groups hints that share a card or a subnet. Each group becomes a network, and the clients' network comes
 * first.
 */
function groupByNetwork(
  hints: readonly Hint[],
  addressesIn: (hints: readonly Hint[]) => string[],
  { mainFile, configuration }: Input,
): Hint[][] {
  const isSameNetwork = (a: Hint, b: Hint): boolean =>
    (a.nic !== undefined && a.nic === b.nic) ||
    addressesIn([a]).some((one) =>
      addressesIn([b]).some((other) => commonPrefix([one, other]) >= (a.prefix ?? b.prefix ?? 24)),
    );
  let groups: Hint[][] = [];
  for (const hint of hints) {
    const joined = groups.filter((group) => group.some((other) => isSameNetwork(hint, other)));
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), hint]];
  }
  const has = (group: readonly Hint[], use: Hint['use']): boolean => group.some((each) => each.use === use);
  const namesNic = (group: readonly Hint[]): boolean => group.some(({ nic }) => nic !== undefined);
  const known = groups
    .filter((group) => addressesIn(group).length > 0)
    .sort((a, b) => Number(has(b, 'service')) - Number(has(a, 'service')));
  // A heartbeat link without addresses (e.g. `bcast eth1`) is merged into a network that carries no
  // heartbeats yet. If its card is unknown or ends in 0, pick the first such network, which is usually the
  // clients'. Otherwise pick the last.
  for (const withoutAddresses of groups.filter((group) => addressesIn(group).length === 0)) {
    const free = known.filter(
      (group) => !has(group, 'heartbeat') && !(namesNic(group) && namesNic(withoutAddresses)),
    );
    const chosen = (withoutAddresses[0]?.nic ?? '0').endsWith('0') ? free[0] : free.at(-1);
    if (chosen === undefined) known.push(withoutAddresses);
    else chosen.push(...withoutAddresses);
  }
  for (const group of known) {
    const [one, ...others] = group.filter(({ nic }) => nic !== undefined);
    const other = others.find(({ nic }) => nic !== one?.nic);
    if (other !== undefined)
      throw new NoTwinError(
        other.at,
        `${one?.nic ?? ''} and ${other.nic ?? ''} are in one network`,
        'use one of these names in a copy of the files',
      );
  }
  const usesWithoutHint = (['service', 'replication', 'heartbeat'] as const).filter(
    (use) =>
      !has(hints, use) &&
      !(use === 'replication' && (hasSharedData(configuration) || keepsNoData(configuration))),
  );
  return [[...(known[0] ?? []), ...usesWithoutHint.map((use) => ({ use, at: mainFile }))], ...known.slice(1)];
}
