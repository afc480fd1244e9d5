import { statementsOf, unreadable, type Line, type Option, type Place, type Source } from '../source.ts';

export interface Corosync {
  /** Named by their path, such as totem.token. */
  options: Option[];
  /** Each section with its own options, which have their plain names. */
  sections: Section[];
  /** Lines that are not options. Corosync 1 and 2 skip them; Corosync 3 does not start. */
  invalidLines: Line[];
}

export interface Section {
  path: string;
  options: Option[];
  at: Place;
}

/** Reads corosync.conf of Corosync 1, 2 and 3. */
export function readCorosync(source: Source): Corosync {
  const read: Corosync = { options: [], sections: [], invalidLines: [] };
  const open: Section[] = [];
  const pathOf = (name: string): string => [open.at(-1)?.path ?? [], name].flat().join('.');
  for (const { text, at } of statementsOf(source)) {
    const begins = /^([\w-]+)[\s:]*\{$/.exec(text)?.[1];
    const [, name, value = ''] = /^([\w.-]+)\s*:\s*(.*)$/.exec(text) ?? [];
    if (begins !== undefined) {
      const section = { path: pathOf(begins), options: [], at };
      open.push(section);
      read.sections.push(section);
    } else if (text === '}') {
      if (open.pop() === undefined) throw unreadable(at, 'this } closes no section', 'remove it');
    } else if (/[{}]/.test(text))
      throw unreadable(
        at,
        'Corosync does not read an option and a brace on one line',
        'give each option its own line',
      );
    else if (name === undefined) read.invalidLines.push({ text, at });
    else {
      open.at(-1)?.options.push({ name, value, at });
      read.options.push({ name: pathOf(name), value, at });
    }
  }
  const [unclosed] = open;
  if (unclosed !== undefined)
    throw unreadable(unclosed.at, `the section ${unclosed.path} does not end`, 'add a }');
  return read;
}

export function sectionsOf(corosync: Corosync | undefined, path: string): Section[] {
  return (corosync?.sections ?? []).filter((section) => section.path === path);
}
