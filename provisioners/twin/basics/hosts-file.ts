import { isIPv4 } from 'node:net';
import type { Configuration } from '../../../lab/own-cluster/cluster.ts';
import { hostEntriesOf } from '../../../lab/own-cluster/formats/hosts/read.ts';
import { memoised } from '../../../lab/util/memoised.ts';

/** The first address of each name, which is in lower case. */
const addressByName = memoised((configuration: Configuration): ReadonlyMap<string, string> => {
  const found = new Map<string, string>();
  for (const { address, names } of hostEntriesOf(configuration).toReversed())
    if (isIPv4(address) && !address.startsWith('127.'))
      for (const name of names) found.set(name.toLowerCase(), address);
  return found;
});

/**
 * Returns the address that /etc/hosts has for a name, or else the name. Addresses on loopback do not count.
 */
export function resolved({ configuration }: { configuration: Configuration }, name: string): string {
  return addressByName(configuration).get(name.toLowerCase()) ?? name;
}
