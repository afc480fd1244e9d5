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
