/** Where the words for an operand or an option's value come from. */
export type Values =
  | { kind: 'words'; words: readonly string[] }
  /** Names of the folders in a folder, relative to the working folder. */
  | { kind: 'folders-in'; folder: string }
  | { kind: 'folder' }
  | { kind: 'anything' };

export interface OptionModel {
  /** The long flag, and the short flag if the option has one. */
  flags: readonly string[];
  description: string;
  /** null if the option takes no value. */
  values: Values | null;
}

export interface CommandModel {
  name: string;
  summary: string;
  options: readonly OptionModel[];
  /** The completions of the first operand; null if there are none. */
  operands: Values | null;
}

export interface CompletionModel {
  commands: readonly CommandModel[];
  globals: readonly OptionModel[];
}

/** Returns every option that takes a value. Each flag is listed once, because it has the same completions in every command. */
export function optionsWithValue(model: CompletionModel): OptionModel[] {
  const seen = new Map<string, OptionModel>();
  for (const option of [...model.globals, ...model.commands.flatMap((command) => command.options)])
    if (option.values !== null) seen.set(option.flags.join(), option);
  return [...seen.values()];
}

/** Returns a `case` pattern for the global options that take a value, so that the value is not taken for a command. */
export function globalsWithValue({ globals }: CompletionModel): string {
  return globals.flatMap(({ flags, values }) => (values === null ? [] : flags)).join('|');
}

/** Flags that may be typed after a command. */
export function flagsOf(model: CompletionModel, command: CommandModel | undefined): string[] {
  return [...(command?.options ?? []), ...model.globals].flatMap((option) => option.flags);
}

/** Joins words with spaces and puts them in single quotes for bash and zsh. */
export function quotedWords(words: readonly string[]): string {
  return `'${words.join(' ').replaceAll("'", `'\\''`)}'`;
}
