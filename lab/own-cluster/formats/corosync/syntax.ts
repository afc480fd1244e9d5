// The syntax of corosync.conf, for Corosync 1, 2 and 3. A backslash does not continue a line.
import {
  codeLinesOf,
  unreadable,
  type Line,
  type Place,
  type Token,
  type UnreadableError,
} from '../../source.ts';
import { restAfter } from '../tokens.ts';

export interface OptionNode {
  name: string;
  /** The name with its sections, e.g. totem.token. */
  path: string;
  value: Token;
}

export interface SectionNode {
  path: string;
  head: Token;
  /** Its closing brace; undefined if that is missing. */
  end?: Token;
  /** Without those of inner sections. */
  options: OptionNode[];
}

export interface CorosyncTree {
  /** The sections of all levels, in the order of the file. */
  sections: SectionNode[];
  options: OptionNode[];
  invalidLines: Line[];
  /** The first reason why no version of Corosync can read the file. */
  error?: UnreadableError;
}

export function parseCorosync(lines: readonly Line[]): CorosyncTree {
  const tree: CorosyncTree = { sections: [], options: [], invalidLines: [] };
  const open: SectionNode[] = [];
  const pathOf = (name: string): string => [open.at(-1)?.path ?? [], name].flat().join('.');
  const fail = (at: Place, reason: string, hint: string): void => {
    tree.error ??= unreadable(at, reason, hint);
  };
  for (const line of codeLinesOf(lines).filter(({ text }) => text !== '')) {
    const { text, at } = line;
    const [, sectionName] = /^([\w-]+)[\s:]*\{$/.exec(text) ?? [];
    const [head = '', name] = /^([\w.-]+)\s*:\s*/.exec(text) ?? [];
    if (sectionName !== undefined) {
      const section = { path: pathOf(sectionName), head: line, options: [] };
      open.push(section);
      tree.sections.push(section);
    } else if (text === '}') {
      const closed = open.pop();
      if (closed === undefined) fail(at, 'this } closes no section', 'remove it');
      else closed.end = line;
    } else {
      if (/[{}]/.test(text))
        fail(
          at,
          'Corosync does not allow an option and a brace on one line',
          'give each option its own line',
        );
      if (name === undefined) tree.invalidLines.push({ text, at });
      else {
        const option = { name, path: pathOf(name), value: restAfter(line, head) };
        open.at(-1)?.options.push(option);
        tree.options.push(option);
      }
    }
  }
  const [unclosed] = open;
  if (unclosed !== undefined) fail(unclosed.head.at, `the section ${unclosed.path} does not end`, 'add a }');
  return tree;
}
