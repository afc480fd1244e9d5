import { uncommented } from '../../source.ts';
import type { CorosyncEdit } from '../edit.ts';
import { indentAt, indentStep, linesBelow, linesWithStarts, replace, type Splice } from '../splice.ts';

/** Sets an option of corosync.conf; undefined if the file lacks its section. */
export function editCorosync(text: string, { section, name, value }: CorosyncEdit): Splice[] | undefined {
  const open: string[] = [];
  const written: Splice[] = [];
  /** The last option of the section, or else its head. */
  let last: { at: number; indent: string } | undefined;
  for (const { line, start } of linesWithStarts(text)) {
    const code = uncommented(line).trimEnd();
    const indent = indentAt(code, code.length);
    const [, opened] = /^\s*([\w-]+)[\s:]*\{$/.exec(code) ?? [];
    const [head = '', option] = /^\s*([\w.-]+)\s*:\s*/.exec(code) ?? [];
    if (opened !== undefined) open.push(opened);
    if (code.trim() === '}') open.pop();
    if (open.join('.') !== section) continue;
    if (opened !== undefined) last ??= { at: start, indent: indent + indentStep(text) };
    else if (option !== undefined) last = { at: start, indent };
    if (option === name) written.push(replace({ from: start + head.length, to: start + code.length }, value));
  }
  if (written.length > 0) return written;
  return last && [linesBelow(text, last.at, [`${last.indent}${name}: ${value}`])];
}
