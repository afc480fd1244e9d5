import { readFileSync } from 'node:fs';
import { hostFailure } from '../errors.ts';
import { shellQuote } from './shell-quote.ts';

const cache = new Map<string, string>();

/**
 * Returns the text of a program that runs in the guests. The program's file is next to the module that uses
 * it.
 * @param file e.g. `new URL('fence-agent.pl', import.meta.url)`
 * @param values the values of the placeholders; e.g. `__tap__` is replaced with `values.tap`
 * @throws HostError when the file cannot be read
 */
export function guestProgram(file: URL, values: Readonly<Record<string, string | number>> = {}): string {
  const text = cache.getOrInsertComputed(file.href, () => readPackagedFile(file));
  // Placeholders start with a lower-case letter, so that Perl's own tokens, such as `__DATA__`, are left
  // alone.
  return text.replaceAll(/__([a-z][A-Za-z]*)__/g, (_, name: string) => {
    const value = values[name];
    if (value === undefined) throw new TypeError(`${file.pathname} needs a value for ${name}`);
    return String(value);
  });
}

/**
 * Returns the lines of a shell program without its comments, to be run directly (e.g. by a plan) rather than
 * installed.
 */
export function guestCommands(file: URL, values?: Readonly<Record<string, string | number>>): string[] {
  const lines = guestProgram(file, values).trimEnd().split('\n');
  return lines.filter((line) => !line.startsWith('#'));
}

/** Like `guestCommands`, as one text. */
export function guestScript(file: URL, values?: Readonly<Record<string, string | number>>): string {
  return guestCommands(file, values).join('\n');
}

/** Returns the shell command that runs a Perl program with these arguments. */
export function perlCommand(program: string, ...args: readonly (string | number)[]): string {
  return ['perl', '-e', program, '--', ...args].map((word) => shellQuote(String(word))).join(' ');
}

/** Returns a command as an error names it. A Perl program is replaced with the first sentence of its comment. */
export function commandInBrief(command: string): string {
  const [, before, purpose] = /^(.*?)perl -e '# ([^\n]*?)(?:\.\s|\n)/s.exec(command) ?? [];
  return purpose === undefined ? command.slice(0, 400) : `${before?.slice(0, 200)}perl (${purpose})`;
}

export function readPackagedFile(file: URL): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw hostFailure('a file is missing from this copy of lab', error, 'get a complete copy of lab');
  }
}
