import { isIP } from 'node:net';
import type { Configuration } from './cluster.ts';
import { sectionsOf } from './formats/corosync.ts';
import { wordsOf } from './formats/heartbeat.ts';
import { optionOf, type Place } from './source.ts';

export interface NamedNode {
  name: string;
  at: Place;
}

/** Returns the nodes according to each file that lists them. DRBD comes first, because it needs the exact host names. */
export function nodeLists({ drbd, haCf, corosync, cib }: Configuration): NamedNode[][] {
  const members = sectionsOf(corosync, 'nodelist.node').flatMap(
    ({ options }) => optionOf(options, 'name') ?? [],
  );
  return [
    ...(drbd?.resources ?? []).map(({ hosts }) => hosts),
    wordsOf(haCf, 'node').map(({ value, at }) => ({ name: value, at })),
    cib?.nodes ?? [],
    members.map(({ value, at }) => ({ name: value, at })),
  ]
    .map((nodes) => nodes.filter(({ name }) => name !== '' && isIP(name) === 0))
    .filter((nodes) => nodes.length > 0);
}

/** Without domain and capitals. */
export function shortName(host: string): string {
  return host.toLowerCase().replace(/\..*/, '');
}

/** Tells whether two names mean one machine. Its name on a further network often has a suffix, such as alpha-ring0. */
export function isSameNode(one: string, other: string): boolean {
  const [a, b] = [shortName(one), shortName(other)];
  return a === b || a.startsWith(`${b}-`) || b.startsWith(`${a}-`);
}
