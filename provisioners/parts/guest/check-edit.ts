import { shellQuote } from '../../../lab/util/programs/shell-quote.ts';

/**
 * Returns a command that fails unless a file contains one of these texts. It follows sed, which succeeds even
 * if it changes nothing.
 * @param hint what the user can do if it fails
 */
export function checkEdit(path: string, texts: readonly string[], hint: string): string {
  const patterns = texts.map((text) => `-e ${shellQuote(text)}`).join(' ');
  const message = [
    `lab could not correct ${path}, because it differs from the version that lab knows`,
    `hint: ${hint}`,
  ];
  return `grep -qF ${patterns} ${path} || { printf '%s\\n' ${message.map(shellQuote).join(' ')} >&2; false; }`;
}

/** The hint for a built-in stack. */
export const packagedVersionHint = "use Debian's own package of this file";
