import { statementsOf, unreadable, type Source } from '../../source.ts';
import type { Corosync, Section } from '../../model/corosync.ts';

/** Reads corosync.conf of Corosync 1, 2 and 3. */
export function readCorosync(source: Source): Corosync {
  const result: Corosync = { options: [], sections: [], invalidLines: [] };
  const open: Section[] = [];
  const pathOf = (name: string): string => [open.at(-1)?.path ?? [], name].flat().join('.');
  for (const { text, at } of statementsOf(source)) {
    const sectionName = /^([\w-]+)[\s:]*\{$/.exec(text)?.[1];
    const [, name, value = ''] = /^([\w.-]+)\s*:\s*(.*)$/.exec(text) ?? [];
    if (sectionName !== undefined) {
      const section = { path: pathOf(sectionName), options: [], at };
      open.push(section);
      result.sections.push(section);
    } else if (text === '}') {
      if (open.pop() === undefined) throw unreadable(at, 'this } closes no section', 'remove it');
    } else if (/[{}]/.test(text))
      throw unreadable(
        at,
        'Corosync does not allow an option and a brace on one line',
        'give each option its own line',
      );
    else if (name === undefined) result.invalidLines.push({ text, at });
    else {
      open.at(-1)?.options.push({ name, value, at });
      result.options.push({ name: pathOf(name), value, at });
    }
  }
  const [unclosed] = open;
  if (unclosed !== undefined)
    throw unreadable(unclosed.at, `the section ${unclosed.path} does not end`, 'add a }');
  return result;
}
