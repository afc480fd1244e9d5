import { textsOf, type Text } from '../model/shell-command.ts';

/**
 * The variables whose values are known. A plain variable has one element. `@` has the arguments of the
 * current function, and `?` the last exit status.
 */
export interface Variables {
  get(name: string): Text[] | undefined;
  has(name: string): boolean;
  set(name: string, value: Text[]): void;
  delete(name: string): void;
  clear(): void;
  /** Returns the names that were set or deleted, and whether all others were cleared. */
  changes(): { names: string[]; isCleared: boolean };
}

/**
 * Returns the variables of a script, or of a branch in it. A branch stores only its changes, so that it costs
 * the same however many variables there are.
 * @param outer those before the branch; they must not change while it is followed
 */
export function newVariables(outer?: Variables): Variables {
  const own = new Map<string, Text[] | undefined>();
  let inherited = outer;
  const get: Variables['get'] = (name) => (own.has(name) ? own.get(name) : inherited?.get(name));
  return {
    get,
    has: (name) => get(name) !== undefined,
    set: (name, value) => void own.set(name, value),
    delete: (name) => void own.set(name, undefined),
    clear: () => {
      own.clear();
      inherited = undefined;
    },
    changes: () => ({ names: [...own.keys()], isCleared: inherited === undefined }),
  };
}

export function restoreVariable(variables: Variables, name: string, value: Text[] | undefined): void {
  if (value === undefined) variables.delete(name);
  else variables.set(name, value);
}

/** Applies the changes of branches of which one was taken. A variable stays known if all agree on its value. */
export function joinVariables(outer: Variables, branches: readonly Variables[]): void {
  const changes = branches.map((each) => each.changes());
  const joined = [...new Set(changes.flatMap(({ names }) => names))].map((name) => {
    const [first, ...others] = branches.map((each) => each.get(name));
    const isAgreed = first !== undefined && others.every((other) => isSameValue(other, first));
    return { name, value: isAgreed ? first : undefined };
  });
  if (changes.some(({ isCleared }) => isCleared)) outer.clear();
  for (const { name, value } of joined) restoreVariable(outer, name, value);
}

function isSameValue(one: Text[] | undefined, other: Text[]): boolean {
  return one === other || (one !== undefined && textsOf(one).join('\0') === textsOf(other).join('\0'));
}
