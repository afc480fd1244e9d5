// How keepalived 2 turns the value of an option such as `script` into a program and its arguments, after
// alloc_strvec_quoted_escaped in its parser.c. It starts no shell.
import { basename } from 'node:path/posix';
import type { Block } from '../../model/keepalived.ts';

export interface Command {
  /** The name of the program, without its folder. */
  program: string;
  /** The program as it is written, and its arguments, up to the first word that only a shell understands. */
  words: string[];
  /** That word and all that follow, such as `|| exit 1`. The program gets them as further arguments. */
  shellWords: string[];
  /** What follows the first word or the quoted command. For a notify script, that is a user and a group. */
  outside: string[];
}

const piece = /\\(.)|"((?:\\.|[^"\\])*)"|'((?:\\.|[^'\\])*)'/g;
const word = new RegExp(String.raw`(?:${piece.source}|[^ \t"'\\])+`, 'g');

const wordsIn = (line: string): string[] => line.match(word) ?? [];

function unquoted(written: string): string {
  return written.replace(
    piece,
    (_, escaped?: string, inDouble?: string, inSingle?: string) =>
      escaped ?? (inDouble ?? inSingle ?? '').replace(/\\(.)/g, '$1'),
  );
}

/** Matches a pipe, a list, a redirection or a substitution, but not the & in a URL or the | in a pattern. */
const shellSyntax = /^(?:[|&;]|\d*[<>])|;$|&&|\|\||\$\(|`|>\/|\|$/;

export function commandOf({ written }: Pick<Block, 'written'>): Command {
  const [first = '', ...outside] = wordsIn(written);
  const all = wordsIn(unquoted(first));
  const index = all.findIndex((each, n) => n > 0 && shellSyntax.test(each.replace(piece, '_')));
  const end = index < 0 ? all.length : index;
  return {
    program: basename(unquoted(all[0] ?? '')),
    words: all.slice(0, end).map(unquoted),
    shellWords: all.slice(end).map(unquoted),
    outside: outside.map(unquoted),
  };
}
