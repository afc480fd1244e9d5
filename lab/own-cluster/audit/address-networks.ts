import { BlockList, isIP, isIPv4 } from 'node:net';
import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { wordsOf } from '../model/heartbeat.ts';
import { hostEntriesOf } from '../formats/hosts/read.ts';
import { hasPlaceholder } from '../placeholders.ts';
import { clusterMembersOf, corosyncOf, nodeLists, shortName } from '../nodes.ts';
import { resourcesOf } from '../resources.ts';
import { valueOf, type Line } from '../source.ts';
import { listed } from '../../util/text/counted.ts';
import { managerFactsOf } from '../managers.ts';

/**
 * States the assumption for service addresses that are in no network in which the files show the servers. The
 * agents look for a network card in the address's network, unless they are given both a card and a netmask.
 */
export function aboutNetworks({ configurations }: OwnCluster): Line[] {
  const [configuration] = configurations;
  if (managerFactsOf(configuration)?.hasAgents === false) return [];
  const needCard = resourcesOf(configuration, 'address').filter(({ type, params }) => {
    const ip = valueOf(params, 'ip') ?? '';
    const hasCard = ['nic', 'cidr_netmask'].every((name) => valueOf(params, name) !== undefined);
    return type.startsWith('IPaddr') && !hasCard && isIP(ip) !== 0 && !hasPlaceholder(ip);
  });
  const known = configurations.flatMap(serverAddressesOf);
  const apart = known.length === 0 ? [] : needCard.filter((each) => !isBesideAny(each, known));
  if (apart[0] === undefined) return [];
  const addresses = listed(apart.map(({ params }) => valueOf(params, 'ip') ?? ''));
  const text = `The servers have a network card in the network of ${addresses}, although the files show them only in other networks. If not, the address may not start.`;
  return [{ text, at: apart[0].at }];
}

function serverAddressesOf(configuration: Configuration): string[] {
  const nodes = [...clusterMembersOf(configuration), ...nodeLists(configuration).flat()];
  const ofCorosync = (corosyncOf(configuration)?.options ?? []).filter(({ name }) =>
    /\.(?:ring\d_addr|bindnetaddr|memberaddr)$/.test(name),
  );
  const written = new Set([
    ...nodes.flatMap(({ name, addresses }) => [name, ...addresses]),
    ...[...ofCorosync, ...wordsOf(configuration.haCf, 'ucast')].map(({ value }) => value),
  ]);
  const known = new Set([...written].filter((each) => isIP(each) === 0).map(shortName));
  // A name on an additional network often has a suffix, such as alpha-ring0.
  const isOfServer = (name: string): boolean => known.has(name) || known.has(name.replace(/-[^-]*$/, ''));
  const inHostsFile = hostEntriesOf(configuration)
    .filter(({ names }) => names.map(shortName).some(isOfServer))
    .map(({ address }) => address);
  return [...written, ...inHostsFile].filter(
    (each) => isIP(each) !== 0 && !hasPlaceholder(each) && !/^(?:127\.|::1$)/.test(each),
  );
}

const familyOf = (address: string) => (isIPv4(address) ? 'ipv4' : 'ipv6');

function isBesideAny({ params }: Resource, others: readonly string[]): boolean {
  const ip = valueOf(params, 'ip') ?? '';
  const [usual, whole] = isIPv4(ip) ? [24, 32] : [64, 128];
  const prefix = prefixOf(valueOf(params, 'cidr_netmask') ?? '');
  const network = new BlockList();
  // A netmask for a single host says nothing about the network.
  network.addSubnet(ip, prefix > 0 && prefix < whole ? prefix : usual, familyOf(ip));
  return others.some((other) => network.check(other, familyOf(other)));
}

/** Reads a netmask such as 24 or 255.255.255.0. */
function prefixOf(mask: string): number {
  if (!isIPv4(mask)) return /^\d+$/.test(mask) ? Number(mask) : NaN;
  const bits = mask.split('.').map((byte) => Number(byte).toString(2));
  return bits.join('').replaceAll('0', '').length;
}
