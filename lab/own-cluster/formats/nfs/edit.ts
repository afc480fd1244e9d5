import type { NfsEdit } from '../edit.ts';
import { insert, linesAtEnd, linesBelow, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseNfsConf } from './syntax.ts';

/** Sets an option in the section [nfsd] of nfs.conf. */
export function editNfsConf(text: string, edit: NfsEdit): Splice[] {
  const splices = optionSplices(text, edit);
  // NFS ignores a last line that does not end with a newline.
  const isOnOpenLine = splices.some(({ to }) => !text.includes('\n', to));
  return isOnOpenLine ? [...splices, insert(text.length, '\n')] : splices;
}

function optionSplices(text: string, { name, value }: NfsEdit): Splice[] {
  const lines = parseNfsConf(linesIn(text)).filter(({ section }) => section === 'nfsd');
  const written = lines.flatMap(({ option }) => (option?.name === name ? replace(option.value, value) : []));
  if (written.length > 0) return written;
  const last = lines.at(-1);
  const line = `${name}=${value}`;
  return [last === undefined ? linesAtEnd(text, ['', '[nfsd]', line]) : linesBelow(text, last.to, [line])];
}
