import type { CorosyncEdit } from '../edit.ts';
import { indentAt, indentStep, linesBelow, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseCorosync } from './syntax.ts';

/** Sets an option of corosync.conf; undefined if the file lacks its section. */
export function editCorosync(text: string, { section, name, value }: CorosyncEdit): Splice[] | undefined {
  const tree = parseCorosync(linesIn(text));
  const written = tree.options.filter(({ path }) => path === `${section}.${name}`);
  if (written.length > 0) return written.map((each) => replace(each.value, value));
  const sections = tree.sections.filter(({ path }) => path === section);
  const last = sections.flatMap(({ options }) => options).at(-1)?.value;
  const above = last ?? sections[0]?.head;
  if (above === undefined) return undefined;
  const indent = indentAt(text, above.to) + (last === undefined ? indentStep(text) : '');
  return [linesBelow(text, above.to, [`${indent}${name}: ${value}`])];
}
