import { unreadable, type Place } from '../source.ts';
import type { Corosync, Section } from './corosync.ts';

/** What `pcs cluster setup` says. */
export interface PcsSetup {
  nodes: { name: string; addresses: string[]; at: Place }[];
  /** The options after the nodes, which lab does not evaluate. */
  options: string[];
  at: Place;
}

/** @param all the words after `pcs cluster setup` */
export function readSetup(all: readonly string[], at: Place): PcsSetup {
  const plain = all.filter((word) => !/^--(?:start|enable|local)$/.test(word));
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

/** Matches the options of `pcs cluster setup` that change the votes or the links. */
const votesOrLinks = /^quorum$|^--(?:auto_tie_breaker|last_man_standing|wait_for_all|addr\d|[bm]\w*cast\d)/;

/**
 * Returns the nodes, links and quorum options that pcs writes to corosync.conf; undefined if they are
 * unknown.
 */
export function corosyncAfter({ nodes, options, at }: PcsSetup): Corosync | undefined {
  if (options.some((word) => votesOrLinks.test(word))) return undefined;
  const section = (path: string, values: (readonly [string, string])[]): Section => ({
    path,
    options: values.map(([name, value]) => ({ name, value, at })),
    at,
  });
  const nodeSections = nodes.map(({ name, addresses }) => {
    const links = addresses.length > 0 ? addresses : [name];
    return section('nodelist.node', [
      ['name', name],
      ...links.map((each, n) => [`ring${n}_addr`, each] as const),
    ]);
  });
  const sections = [...nodeSections, section('quorum', nodes.length === 2 ? [['two_node', '1']] : [])];
  const all = sections.flatMap(({ path, options: own }) =>
    own.map((each) => ({ ...each, name: `${path}.${each.name}` })),
  );
  return { sections, options: all, invalidLines: [] };
}
