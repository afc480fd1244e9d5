import { shellQuote } from '../util/shell-quote.ts';

/** The files of users' own stacks, by name of the stack. These names never clash with built-in stacks. */
const files = new Map<string, string>();

export function rememberFile(stack: string, file: string): void {
  files.set(stack, file);
}

/** The command that describes the settings of a stack. A user's own stack has to be named by its file. */
export function settingsCommand(stack: string): string {
  return `lab list settings --stack ${shellQuote(files.get(stack) ?? stack)}`;
}
