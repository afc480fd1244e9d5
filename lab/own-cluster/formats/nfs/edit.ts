import { uncommented } from '../../source.ts';
import type { NfsEdit } from '../edit.ts';
import { linesAtEnd, linesBelow, linesWithStarts, replace, type Splice } from '../splice.ts';

/** Sets an option in the section [nfsd] of nfs.conf. */
export function editNfsConf(text: string, { name, value }: NfsEdit): Splice[] {
  const written: Splice[] = [];
  let isInSection = false;
  let last: number | undefined;
  for (const { line, start } of linesWithStarts(text)) {
    const code = uncommented(line).trimEnd();
    const [, section] = /^\s*\[\s*([\w-]+)/.exec(code) ?? [];
    if (section !== undefined) isInSection = section.toLowerCase() === 'nfsd';
    if (!isInSection || /^\s*(?:;|$)/.test(code)) continue;
    last = start;
    const [head = '', option] = /^\s*([\w.-]+)\s*=\s*/.exec(code) ?? [];
    if (option?.toLowerCase() === name)
      written.push(replace({ from: start + head.length, to: start + code.length }, value));
  }
  if (written.length > 0) return written;
  const line = `${name}=${value}`;
  return [last === undefined ? linesAtEnd(text, ['', '[nfsd]', line]) : linesBelow(text, last, [line])];
}
