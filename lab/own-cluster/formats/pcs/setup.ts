import { unreadable, type Place } from '../../source.ts';

/** What `pcs cluster setup` says. */
export interface PcsSetup {
  nodes: { name: string; addresses: string[]; at: Place }[];
  /** The words after the nodes. */
  options: string[];
  at: Place;
}

/** @param all the words after `pcs cluster setup` */
export function readSetup(all: readonly string[], at: Place): PcsSetup {
  const plain = all.filter((word) => !/^--(?:start|enable|local|no-keys-sync|no-cluster-uuid)$/.test(word));
  const name = plain.indexOf('--name');
  const words = name < 0 ? plain.slice(1) : plain.toSpliced(name, 2);
  const firstOption = words.findIndex((word) => /^(?:--|(?:transport|totem|quorum)$)/.test(word));
  const end = firstOption < 0 ? words.length : firstOption;
  const nodes: PcsSetup['nodes'] = [];
  for (const word of words.slice(0, end)) {
    if (word.startsWith('addr=')) nodes.at(-1)?.addresses.push(word.slice('addr='.length));
    else {
      // pcs 0.9 takes the address of a second ring after a comma.
      const [node = '', ...more] = word.split(',');
      nodes.push({ name: node, addresses: more.length > 0 ? [node, ...more] : [], at });
    }
  }
  if (nodes.length === 0)
    throw unreadable(at, 'pcs cluster setup names no node', 'put its options after the nodes');
  return { nodes, options: words.slice(end), at };
}
