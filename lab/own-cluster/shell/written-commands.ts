// The commands of a script as they are written, for editing them. follow.ts works out what they do.
import { basename } from 'node:path/posix';
import { forEachChild, type SyntaxNode } from 'unbash';
import type { Span, Token } from '../source.ts';
import { parseScript, unmasked } from './syntax.ts';
import { unwrapped } from './wrappers.ts';

/** Its span begins with wrappers such as sudo, and ends with the pipeline or the `&&` list that it is in. */
export interface WrittenCommand extends Span {
  /** The program and its arguments: without quotes, but with variables as they are written. */
  words: [Token, ...Token[]];
  /** False in a loop, a condition, a function or a subshell. */
  isTopLevel: boolean;
}

/** Returns the calls of a program, except those with variables of their own, such as CIB_file. */
export function callsOf(program: string, script: string): WrittenCommand[] {
  if (!script.includes(program)) return [];
  const { tree, lineAt, positionOf } = parseScript(
    script.split('\n').map((text, n) => ({ text, line: n + 1 })),
  );
  const calls: WrittenCommand[] = [];
  const visit = (node: SyntaxNode, statement: SyntaxNode, isTopLevel: boolean): void => {
    if (node.type !== 'Command') {
      const isList = ['Statement', 'AndOr', 'Pipeline'].includes(node.type);
      forEachChild(node, (child) => {
        visit(child, node.type === 'Statement' ? node : statement, isTopLevel && isList);
      });
      return;
    }
    if (node.name === undefined || node.prefix.length > 0) return;
    const tokens = [node.name, ...node.args].map((word) => ({
      text: unmasked(word.type === 'Word' ? word.value : word.text),
      at: { file: '', line: lineAt(word.pos) },
      from: positionOf(word.pos),
      to: positionOf(word.end),
    }));
    const { words, environment } = unwrapped(tokens);
    const [name, ...rest] = words;
    if (name !== undefined && basename(name.text) === program && environment.length === 0)
      calls.push({
        words: [name, ...rest],
        from: positionOf(node.pos),
        to: positionOf(statement.end),
        isTopLevel,
      });
  };
  for (const statement of tree.commands) visit(statement, statement, true);
  return calls;
}
