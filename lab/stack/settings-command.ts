import { shellQuote } from '../util/shell-quote.ts';

/** The files of users' own stacks, by name of the stack. These names never clash with built-in stacks. */
const files = new Map<string, string>();

export function rememberStackFile(stack: string, file: string): void {
  files.set(stack, file);
}

/** Returns the command that lists the settings of a stack. For a user's own stack, the command names the stack's file. */
export function settingsCommand(stack: string): string {
  return `lab list settings --stack ${shellQuote(files.get(stack) ?? stack)}`;
}
