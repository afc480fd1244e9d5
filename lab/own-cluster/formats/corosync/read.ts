import { statementsOf, unreadable, type Line, type Option, type Place, type Source } from '../../source.ts';

export interface Corosync {
  /** All options, each named by its full path, e.g. totem.token. */
  options: Option[];
  /** All sections. Their options are named without the path, e.g. token. */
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

export function sectionsOf(corosync: Corosync | undefined, path: string): Section[] {
  return (corosync?.sections ?? []).filter((section) => section.path === path);
}
