import { isIPv4 } from 'node:net';
import { commonPrefix, ipv4Number, ipv4Text } from '../../../lab/util/ipv4.ts';

/** Returns the nth address of a network; 0 is the network itself. */
export function nthAddress(address: string, prefix: number, n: number): string {
  return ipv4Text(ipv4Number(address) - (ipv4Number(address) % 2 ** (32 - prefix)) + n);
}

/** Returns the prefix length for a netmask that is written as 24 or as 255.255.255.0. */
export function prefixOfMask(mask: string | undefined): number | undefined {
  const prefix = mask !== undefined && isIPv4(mask) ? Math.clz32(~ipv4Number(mask)) : Number(mask ?? NaN);
  return Number.isInteger(prefix) && prefix >= 0 && prefix <= 32 ? prefix : undefined;
}

/**
 * Returns a free address of a network, and adds it to `taken`. The first ten addresses are tried last,
 * because gateways often use them.
 */
export function takeAddress(address: string, prefix: number, taken: Set<string>): string | undefined {
  const searchPrefix = Math.max(prefix, 24);
  const hosts = 2 ** (32 - searchPrefix) - 2;
  for (let n = 0; n < Math.max(hosts, 1); n++) {
    const candidate = hosts < 1 ? address : nthAddress(address, searchPrefix, 1 + ((n + 10) % hosts));
    if (taken.has(candidate)) continue;
    taken.add(candidate);
    return candidate;
  }
  return undefined;
}

/** Returns whether `address` is in the subnet of the given network. */
export function isWithin(
  { addresses, prefix }: { addresses: readonly string[]; prefix: number },
  address: string,
): boolean {
  return commonPrefix([addresses[0] ?? '', address]) >= prefix;
}
