import { dirname, join, relative } from 'node:path/posix';
import { linesOf, type Line, type Source } from '../../source.ts';

type Text = Pick<Source, 'file' | 'text'>;

export const include = /^\s*include[rmwba]?\s+"?([^"\s]+)/;

/** Matches a line with a variable, a condition or a loop. */
export const unevaluatedLine = /^\s*[$@~]/;

/**
 * Returns the lines of keepalived.conf with its includes expanded. An include that matches no file is left in
 * place.
 */
export function joinKeepalived(root: Text, among: readonly Text[], chain: readonly Text[] = [root]): Line[] {
  return linesOf(chain.at(-1) ?? root).flatMap((line) => {
    const [, pattern] = include.exec(line.text) ?? [];
    if (pattern === undefined) return line;
    const path = pattern.startsWith('/')
      ? join(dirname(root.file), relative('/etc/keepalived', pattern))
      : join(dirname(line.at.file), pattern);
    const wanted = new RegExp(
      `^${path.replace(/[^\w/-]/g, (character) => ({ '*': '[^/]*', '?': '[^/]' })[character] ?? `\\${character}`)}$`,
    );
    const found = among.filter(({ file }) => wanted.test(file) && !chain.some((each) => each.file === file));
    return found.length === 0 ? line : found.flatMap((each) => joinKeepalived(root, among, [...chain, each]));
  });
}
