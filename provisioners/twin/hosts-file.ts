import { isIP, isIPv4 } from 'node:net';
import type { Configuration } from '../../lab/own-cluster/cluster.ts';
import { sourcesOf, statementsOf, type Place } from '../../lab/own-cluster/source.ts';

/** A line of the user's /etc/hosts. */
export interface HostEntry {
  address: string;
  names: string[];
  at: Place;
}

/**
 * Returns the lines of /etc/hosts. Like the resolver of glibc, it skips lines that do not begin with an
 * address.
 */
export function hostEntriesOf(configuration: Configuration): HostEntry[] {
  const lines = sourcesOf(configuration, 'hosts').flatMap((source) => statementsOf(source));
  return lines.flatMap(({ text, at }) => {
    const [address = '', ...names] = text.split(/\s+/);
    return isIP(address) === 0 ? [] : { address, names, at };
  });
}

export function hasName({ names }: Pick<HostEntry, 'names'>, name: string): boolean {
  return names.some((each) => each.toLowerCase() === name.toLowerCase());
}

/**
 * Returns the address that /etc/hosts has for a name, or else the name. Addresses on loopback do not count.
 */
export function resolved({ configuration }: { configuration: Configuration }, name: string): string {
  const reachable = hostEntriesOf(configuration).filter(
    ({ address }) => isIPv4(address) && !address.startsWith('127.'),
  );
  return reachable.find((entry) => hasName(entry, name))?.address ?? name;
}
