import { LineCounter, isMap, isScalar, isSeq, parse, parseDocument, visit } from 'yaml';
import { unlessThrows } from '../../util/errors.ts';

/** The scalar values of an Ansible role's variables. */
export type Variables = ReadonlyMap<string, string>;

export const isTaskFile = (file: string, text: string): boolean =>
  /\.ya?ml$/.test(file) && /^\s*(?:- )?(?:ansible\.builtin\.)?(?:command|shell|template|hosts):/m.test(text);

export function variablesOf(texts: ReadonlyMap<string, string | undefined>): Variables {
  const rank = (file: string): number =>
    ['defaults', 'group_vars', 'vars'].findIndex((folder) => `/${file}`.includes(`/${folder}/`));
  const files = [...texts].filter(([file]) => rank(file) >= 0).sort(([a], [b]) => rank(a) - rank(b));
  const docs = files.map(([, text = '']) => unlessThrows<unknown>(() => parse(text, { logLevel: 'error' })));
  return new Map(docs.flatMap((each) => flattenScalars(each, '')));
}

function flattenScalars(value: unknown, name: string): [string, string][] {
  if (['string', 'number', 'boolean'].includes(typeof value))
    return String(value).includes('\n') ? [] : [[name, String(value)]];
  if (typeof value !== 'object' || value === null || name.split('.').length > 3) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    flattenScalars(each, name === '' ? key : `${name}.${key}`),
  );
}

/** Fills in the variables that are known. The others stay, and count as placeholders. */
export function filledIn(text: string, variables: Variables): string {
  const substitute = (each: string): string =>
    each.replace(/\{\{\s*([\w.]+)\s*\}\}/g, (whole, name: string) => variables.get(name) ?? whole);
  // The second pass fills in variables that occur in the values of other variables.
  return substitute(substitute(text));
}

/**
 * Returns the tasks' commands as a script in which each command keeps its line number. A loop over a known
 * list is unrolled.
 */
export function scriptOfTasks(text: string, variables: Variables): string {
  const lineCounter = new LineCounter();
  const lines = text.split('\n').map(() => '');
  visit(parseDocument(text, { lineCounter }), {
    Pair: (_, { key, value }, path) => {
      if (!isScalar(key) || !isScalar(value)) return;
      if (!/^(?:ansible\.builtin\.)?(?:command|shell|cmd)$/.test(String(key.value))) return;
      const first =
        lineCounter.linePos(value.range?.[0] ?? 0).line - (value.type?.startsWith('BLOCK') === true ? 0 : 1);
      const loop = path
        .flatMap((each) => (isMap(each) ? (each.get('loop') ?? each.get('with_items') ?? []) : []))
        .at(-1);
      const command = String(value.value).trimEnd();
      const each = itemsOf(loop, variables).map((item) => filledIn(command, item));
      const written =
        each.length === 0 || command.includes('\n') || /\bcrm\b/.test(command) ? command : each.join('; ');
      for (const [n, line] of written.split('\n').entries()) lines[first + n] = line;
    },
  });
  return lines.join('\n');
}

/** Returns the variable `item` for each iteration of a loop. */
function itemsOf(loop: unknown, variables: Variables): Variables[] {
  const name = /^\{\{\s*([\w.]+)\s*\}\}$/.exec(typeof loop === 'string' ? loop : '')?.[1] ?? 'loop';
  const values = isSeq(loop) ? flattenScalars(loop.toJSON(), name) : [...variables];
  const items: Map<string, string>[] = [];
  for (const [key, value] of values.filter(([each]) => each.startsWith(`${name}.`))) {
    const [, number, rest = ''] = /^(\d{1,2})(\..*)?$/.exec(key.slice(name.length + 1)) ?? [];
    if (number !== undefined) (items[Number(number)] ??= new Map<string, string>()).set(`item${rest}`, value);
  }
  return items.filter(Boolean);
}
