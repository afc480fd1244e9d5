/**
 * Quotes an argument for a POSIX shell (POSIX.1-2017, Shell Command Language 2.2.2). Do not use it for the
 * command name, where an equals sign makes an assignment. A leading hyphen is kept: the command may read it
 * as an option.
 * @throws TypeError for a value with a NUL byte, which no argument can contain
 */
export function shellQuote(value: string): string {
  if (value.includes('\0'))
    throw new TypeError(`an argument cannot contain a NUL byte: ${JSON.stringify(value)}`);
  return /^[A-Za-z0-9_./:=@%+-]+$/.test(value) ? value : `'${value.replaceAll("'", `'\\''`)}'`;
}
