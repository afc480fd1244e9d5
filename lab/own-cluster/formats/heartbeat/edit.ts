import { isOn, uncommented } from '../../source.ts';
import { withMember, type HaCfEdit, type HaresourcesEdit } from '../edit.ts';
import { linesAtEnd, linesBelow, linesWithStarts, replace, type Splice } from '../splice.ts';
import { statementsIn } from '../words.ts';

/** The directives that a file may have several times. */
const repeatable = ['respawn', 'apiauth'];
const timers = ['keepalive', 'deadtime', 'warntime', 'initdead'];

export function editHaCf(text: string, { name, value }: HaCfEdit): Splice[] {
  const directives = linesWithStarts(text).flatMap(({ line, start }) => {
    const code = uncommented(line).trimEnd();
    const [head, directive] = /^\s*([\w-]+)\s+/.exec(code) ?? [];
    if (head === undefined || directive === undefined) return [];
    return { name: directive.toLowerCase(), from: start + head.length, to: start + code.length };
  });
  const written = directives.flatMap((each) => {
    if (each.name === name && !repeatable.includes(name)) return replace(each, value);
    const isOpposite = each.name === 'nice_failback' && name === 'auto_failback';
    return isOpposite ? replace(each, isOn(value) ? 'off' : 'on') : [];
  });
  if (written.length > 0) return written;
  const lines = [`${name} ${value}`];
  const lastTimer = directives.findLast((each) => timers.includes(name) && timers.includes(each.name));
  return [lastTimer ? linesBelow(text, lastTimer.to, lines) : linesAtEnd(text, lines)];
}

/** Returns undefined if no line has both resources. */
export function editHaresources(text: string, { id, after }: HaresourcesEdit): Splice[] | undefined {
  const words = statementsIn(text).find((line) =>
    [id, after].every((name) => line.some((each) => each.text === name)),
  );
  const written = words?.map(({ from, to }) => text.slice(from, to)) ?? [];
  const reordered = withMember(written, id, { group: '', side: 'after', member: after });
  return words?.map((each, n) => replace(each, reordered[n] ?? ''));
}
