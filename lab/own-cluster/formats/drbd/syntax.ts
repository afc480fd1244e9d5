// The syntax of drbd.conf. drbdadm judges it and gives the values, but without their places.
import type { Line } from '../../source.ts';
import { blockTreeOf, wordOf, type BlockNode } from '../blocks.ts';
import { tokensIn } from '../tokens.ts';

/** A string ends in its line. */
const token = /#.*|"(?:[^"\\\n]|\\.)*"|[{};]|[^\s{};"#]+/g;

/** Leaves out the sections `skip`, which are comments. */
export function parseDrbd(lines: readonly Line[]): BlockNode[] {
  const tokens = tokensIn(lines, token).filter(({ text }) => !text.startsWith('#'));
  return withoutSkipped(blockTreeOf(tokens, ';').blocks);
}

function withoutSkipped(blocks: readonly BlockNode[]): BlockNode[] {
  return blocks
    .filter((each) => wordOf(each, 0) !== 'skip')
    .map((each) => ({ ...each, children: withoutSkipped(each.children) }));
}

/** drbdadm prints the current names of options, but the files may use these older ones. */
const olderNames = new Map([
  ['fence-peer', 'outdate-peer'],
  ['resync-rate', 'rate'],
]);

/** Returns the names under which a file may set an option. */
export const namesOf = (name: string): string[] => [name, olderNames.get(name) ?? name];
