import {
  LineCounter,
  isMap,
  isNode,
  isPair,
  isScalar,
  parse,
  parseDocument,
  visit,
  type YAMLMap,
} from 'yaml';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import { unlessThrows } from '../../util/errors.ts';
import { isNotes } from './notes.ts';

/** The scalar values of an Ansible role's variables. */
export type Variables = ReadonlyMap<string, string>;

export const isTaskFile = (file: string, text: string): boolean =>
  /\.ya?ml$/.test(file) &&
  file !== 'lab.yaml' &&
  /^\s*(?:- )?(?:ansible\.\w+\.)?(?:command|shell|raw|template|hosts):/m.test(text);

type Texts = ReadonlyMap<string, string | undefined>;

/** Returns the precedence of a file of variables, or -1 for any other file. */
const rankOf = (file: string): number =>
  ['defaults', 'group_vars', 'vars'].findIndex((folder) => `/${file}`.includes(`/${folder}/`));

const topNameOf = (name: string): string => name.replace(/\..*/, '');

function variablesIn(text = ''): [string, string][] {
  return flattenScalars(
    unlessThrows<unknown>(() => parse(text, { logLevel: 'error' })),
    '',
  );
}

/**
 * Returns the variables whose value is certain. lab does not work out which host gets which value, so a
 * variable is unknown if a play, an inventory, or another file of the same precedence sets it too.
 */
export function variablesOf(texts: Texts): Variables {
  const ranked = [...texts].filter(([file]) => rankOf(file) >= 0).sort(([a], [b]) => rankOf(a) - rankOf(b));
  const definitions = ranked.flatMap(([file, text]) =>
    variablesIn(text).map(([name, value]) => ({ name, value, rank: rankOf(file) })),
  );
  const setElsewhere = new Set(
    [...texts].flatMap(([file, text = '']) => (rankOf(file) < 0 ? namesSetIn(file, text) : [])),
  );
  const certain = [...Map.groupBy(definitions, ({ name }) => name)].flatMap(
    ([name, all]): [string, string][] => {
      const strongest = all.filter(({ rank }) => rank === all.at(-1)?.rank);
      const [value, other] = new Set(strongest.map((each) => each.value));
      return value === undefined || other !== undefined || setElsewhere.has(topNameOf(name))
        ? []
        : [[name, value]];
    },
  );
  return new Map(certain);
}

/** Returns the names that a play, a task, an inventory or a call of ansible-playbook may set. */
function namesSetIn(file: string, text: string): string[] {
  if (isNotes(file, text)) return [];
  const isYaml = /\.ya?ml$|(?:^|\/)host_vars\//.test(file);
  const isInventory = /\.ini$|(?:^|\/)(?:hosts|inventor)/.test(file) || /^\[[\w-]+:vars\]/m.test(text);
  if (!isYaml && !isInventory && !/ansible-playbook|extra_vars/.test(text)) return [];
  // `name: "{{ name }}"` only passes the variable on.
  const assignment = /(?<![\w.])(\w+)["']?(?:=|:(?=\s))(?!\s*["']?\{\{\s*\1\b)/g;
  return [...text.matchAll(assignment)].map(([, name = '']) => name);
}

/** Returns the files of variables from which a template or a task gets a value. */
export function usedVariableFiles(texts: Texts): Set<string> {
  const variables = variablesOf(texts);
  const mentioned = new Set([...texts.values()].flatMap((text) => text?.match(/\b(?<=\{\{\s*)\w+/g) ?? []));
  const isUsed = ([name, value]: [string, string]): boolean =>
    variables.get(name) === value && mentioned.has(topNameOf(name));
  const used = [...texts].filter(([file, text]) => rankOf(file) >= 0 && variablesIn(text).some(isUsed));
  return new Set(used.map(([file]) => file));
}

function flattenScalars(value: unknown, name: string): [string, string][] {
  // A folded or literal block ends with a line break.
  if (['string', 'number', 'boolean'].includes(typeof value)) return [[name, String(value).trimEnd()]];
  if (typeof value !== 'object' || value === null || name.split('.').length > 3) return [];
  return Object.entries(value).flatMap(([key, each]) =>
    flattenScalars(each, name === '' ? key : `${name}.${key}`),
  );
}

function substituted(text: string, valueOf: (name: string) => string | undefined): string {
  const substitute = (each: string): string =>
    each.replace(/\{\{\s*([\w.]+)\s*\}\}/g, (whole, name: string) => valueOf(name) ?? whole);
  // The second pass fills in variables that occur in the values of other variables.
  return substitute(substitute(text));
}

/** Fills in the known variables whose values keep the line numbers. The others count as placeholders. */
export function filledIn(text: string, variables: Variables): string {
  return substituted(text, (name) => {
    const value = variables.get(name);
    return value?.includes('\n') === true ? undefined : value;
  });
}

/**
 * Returns the tasks' commands as a script in which each command keeps its line number. A loop over a known
 * list is unrolled.
 */
export function scriptOfTasks(text: string, ofRole: Variables): string {
  const lineCounter = new LineCounter();
  const lines = text.split('\n').map(() => '');
  const document = parseDocument(text, { lineCounter });
  const plain = (node: unknown): unknown =>
    isNode(node) ? unlessThrows<unknown>(() => node.toJS(document)) : node;
  const variablesByMap = new Map<YAMLMap, Variables>();
  /** Returns the variables that a play, a block or a task sets. */
  const variablesSetBy = (map: YAMLMap): Variables =>
    variablesByMap.getOrInsertComputed(map, () => new Map(flattenScalars(plain(map.get('vars')), '')));
  visit(document, {
    Pair: (_, { key, value }, path) => {
      if (!isScalar(key) || !isNode(value) || !commandKey.test(String(key.value))) return;
      const maps = path.filter(isMap);
      const command = commandOf(String(key.value), plain(value));
      // The items of a loop may have a key such as `cmd`, too.
      if (command === undefined || path.some(isData)) return;
      const isBlock = isScalar(value) && value.type?.startsWith('BLOCK') === true;
      const first = lineCounter.linePos(value.range?.[0] ?? 0).line - (isBlock ? 0 : 1);
      const scopes = [ofRole, ...maps.map(variablesSetBy)];
      const task = maps.findLast((each) => loopKeys.some((name) => each.has(name)));
      const loop = loopKeys.map((name) => plain(task?.get(name))).find((each) => each !== undefined);
      const itemName = task?.getIn(['loop_control', 'loop_var']);
      const items = itemsOf(loop, typeof itemName === 'string' ? itemName : 'item', scopes);
      const isShell = maps.slice(-2).some((each) => each.has('shell') || each.has('ansible.builtin.shell'));
      const written = unrolled(command, items, scopes, isShell);
      for (const [n, line] of written.split('\n').entries()) lines[first + n] = line;
    },
  });
  return lines.join('\n');
}

const commandKey = /^(?:(?:ansible\.(?:builtin|legacy)\.)?(?:command|shell|raw)|cmd|argv)$/;
const loopKeys = ['loop', 'with_items', 'with_list'];

const isData = (node: unknown): boolean =>
  isPair(node) && isScalar(node.key) && [...loopKeys, 'vars'].includes(String(node.key.value));

function commandOf(key: string, value: unknown): string | undefined {
  if (key === 'argv' && Array.isArray(value))
    return value.map((word) => shellQuote(String(word).replaceAll('\0', ''))).join(' ');
  return typeof value === 'string' ? value.trimEnd() : undefined;
}

/** Returns the variable with the item for each iteration of a loop; none if the list is unknown. */
function itemsOf(loop: unknown, itemName: string, scopes: readonly Variables[]): Variables[] {
  if (Array.isArray(loop)) return loop.map((item) => new Map(flattenScalars(item, itemName)));
  const name = /^\{\{\s*([\w.]+)\s*\}\}$/.exec(typeof loop === 'string' ? loop : '')?.[1];
  if (name === undefined) return [];
  const lists = scopes.map((scope) => [...scope].filter(([key]) => key.startsWith(`${name}.`)));
  const items: Map<string, string>[] = [];
  for (const [key, value] of lists.findLast(({ length }) => length > 0) ?? []) {
    const [, number, rest = ''] = /^(\d{1,4})(\..*)?$/.exec(key.slice(name.length + 1)) ?? [];
    if (number !== undefined)
      (items[Number(number)] ??= new Map<string, string>()).set(itemName + rest, value);
  }
  return items.filter(Boolean);
}

/**
 * Returns a command with its variables filled in, once for each item. If its lines would not fit into those
 * of the task, the variables stay.
 */
function unrolled(
  command: string,
  items: readonly Variables[],
  scopes: readonly Variables[],
  isShell: boolean,
): string {
  const filled = (item: Variables): string =>
    substituted(command, (name) => [...scopes, item].findLast((scope) => scope.has(name))?.get(name));
  const passes = items.length > 0 ? items.map(filled) : [filled(new Map())];
  const [only = ''] = passes;
  const keepsLines = isShell ? only.split('\n').length === command.split('\n').length : !only.includes('\n');
  if (passes.length === 1 && keepsLines) return only;
  const joined = passes.map((each) => asOneLine(each, isShell));
  return joined.includes(undefined) ? command : joined.join('; ');
}

/** Returns undefined if the meaning of a script may depend on its line breaks. */
function asOneLine(command: string, isShell: boolean): string | undefined {
  const lines = command.replaceAll('\\\n', ' ').split('\n');
  // Without a shell, a line break only separates two words.
  if (!isShell) return lines.join(' ');
  const statements = lines.map((line) => line.trim()).filter((line) => !/^(?:#|$)/.test(line));
  const continues = /<<|\s#|[;&|({]$|\b(?:then|else|do|in)$|^[^"]*"(?:[^"]*"[^"]*")*[^"]*$/;
  const isSimple = statements.length === 1 || !statements.some((line) => continues.test(line));
  return isSimple ? statements.join('; ') : undefined;
}
