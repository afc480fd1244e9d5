import { unlessThrows } from '../../util/errors.ts';
import { parseScript } from './syntax.ts';
import { withoutSecrets } from '../../util/text/secrets.ts';

const expansionTypes = ['SimpleExpansion', 'ParameterExpansion', 'CommandExpansion', 'ArithmeticExpansion'];

/**
 * Returns the position of each `$` and backtick that the shell expands. That excludes comments, single
 * quotes, and here-documents with a quoted delimiter. If the script is nested too deeply, there are none.
 */
export function expansionsIn(script: string): number[] {
  return /[$`]/.test(script) ? (unlessThrows(() => parsedExpansionsIn(script)) ?? []) : [];
}

function parsedExpansionsIn(script: string): number[] {
  const { tree, positionOf } = parseScript(script.split('\n').map((text, line) => ({ text, line })));
  const positions: number[] = [];
  // The parser fills in parts of the tree only when they are read, which JSON.stringify does.
  JSON.stringify(tree, (_key, node: { type?: string; pos?: number } | null | undefined) => {
    if (node?.pos !== undefined && expansionTypes.includes(node.type ?? ''))
      positions.push(positionOf(node.pos));
    // Leave out the texts, which each level of nesting would repeat.
    return typeof node === 'object' ? node : undefined;
  });
  return positions;
}

/**
 * Returns a function that masks what a script writes or passes to a program. There, `$name` is a variable
 * whose value lab does not know, provided that the script expands a variable of that name.
 */
export function withoutSecretsOfScript(script: string): (text: string) => string {
  const startAt = (text: string, position: number): string =>
    /^\$\{?\w+|^\$\(|^`/.exec(text.slice(position, position + 100))?.[0] ?? '';
  let expanded: Set<string> | undefined;
  return (text) => {
    const known = (expanded ??= new Set(expansionsIn(script).map((position) => startAt(script, position))));
    const signs = [...text.matchAll(/\$[{(\w]|`/g)].map(({ index }) => index);
    return withoutSecrets(text, { positions: signs.filter((each) => known.has(startAt(text, each))) });
  };
}
