import { isIP } from 'node:net';
import type { Configuration } from '../../cluster.ts';
import { sourcesOf, statementsOf, type Place, type Source } from '../../source.ts';
import { memoised } from '../../../util/memoised.ts';

/** A line of the user's /etc/hosts. */
export interface HostEntry {
  address: string;
  names: string[];
  at: Place;
}

const entriesIn = memoised((source: Source): HostEntry[] =>
  statementsOf(source).flatMap(({ text, at }) => {
    const [address = '', ...names] = text.split(/\s+/);
    return isIP(address) === 0 ? [] : { address, names, at };
  }),
);

/**
 * Returns the lines of /etc/hosts. Like the resolver of glibc, it skips lines that do not begin with an
 * address.
 */
export const hostEntriesOf = memoised((configuration: Configuration): readonly HostEntry[] =>
  sourcesOf(configuration, 'hosts').flatMap(entriesIn),
);
