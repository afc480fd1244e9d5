import { isIPv4 } from 'node:net';

function numberOf(address: string): number {
  return address.split('.').reduce((sum, octet) => sum * 256 + Number(octet), 0);
}

/** Returns the nth address of a network; 0 is the network itself. */
export function nthAddress(address: string, prefix: number, n: number): string {
  const value = numberOf(address) - (numberOf(address) % 2 ** (32 - prefix)) + n;
  return [24, 16, 8, 0].map((shift) => (value >>> shift) & 255).join('.');
}

/** Returns the number of leading bits that all addresses share. */
export function commonPrefix([first = '', ...others]: readonly string[]): number {
  return Math.min(32, ...others.map((other) => Math.clz32(numberOf(first) ^ numberOf(other))));
}

/** Reads 24 or 255.255.255.0. */
export function prefixOfMask(mask: string | undefined): number | undefined {
  const prefix = mask !== undefined && isIPv4(mask) ? Math.clz32(~numberOf(mask)) : Number(mask ?? NaN);
  return Number.isInteger(prefix) && prefix >= 0 && prefix <= 32 ? prefix : undefined;
}

/** Returns an address of a network that is not taken, and takes it. Gateways mostly have the first ones, so those come last. */
export function takeAddress(address: string, prefix: number, taken: Set<string>): string | undefined {
  const within = Math.max(prefix, 24);
  const hosts = 2 ** (32 - within) - 2;
  const all =
    hosts < 1
      ? [address]
      : Array.from({ length: hosts }, (_, n) => nthAddress(address, within, 1 + ((n + 10) % hosts)));
  const free = all.find((each) => !taken.has(each));
  if (free !== undefined) taken.add(free);
  return free;
}
