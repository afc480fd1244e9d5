import { isOn } from '../../source.ts';
import { withMember, type HaCfEdit, type HaresourcesEdit } from '../edit.ts';
import { linesAtEnd, linesBelow, replace, type Splice } from '../splice.ts';
import { linesIn } from '../tokens.ts';
import { parseHaCf, parseHaresources } from './syntax.ts';

/** The directives that a file may have several times. */
const repeatable = ['respawn', 'apiauth'];
const timers = ['keepalive', 'deadtime', 'warntime', 'initdead'];

export function editHaCf(text: string, { name, value }: HaCfEdit): Splice[] {
  const directives = parseHaCf(linesIn(text)).filter((each) => each.value.text !== '');
  const written = directives.flatMap((each) => {
    if (each.name === name && !repeatable.includes(name)) return replace(each.value, value);
    const isOpposite = each.name === 'nice_failback' && name === 'auto_failback';
    return isOpposite ? replace(each.value, isOn(value) ? 'off' : 'on') : [];
  });
  if (written.length > 0) return written;
  const lines = [`${name} ${value}`];
  const lastTimer = directives.findLast((each) => timers.includes(name) && timers.includes(each.name));
  return [lastTimer ? linesBelow(text, lastTimer.value.to, lines) : linesAtEnd(text, lines)];
}

/** Returns undefined if no line has both resources. */
export function editHaresources(text: string, { id, after }: HaresourcesEdit): Splice[] | undefined {
  const words = parseHaresources(linesIn(text))
    .map(({ resources }) => resources)
    .find((line) => [id, after].every((name) => line.some((each) => each.text === name)));
  const written = words?.map((each) => each.text) ?? [];
  const reordered = withMember(written, id, { group: '', side: 'after', member: after });
  return words?.map((each, n) => replace(each, reordered[n] ?? ''));
}
