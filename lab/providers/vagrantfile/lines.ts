/** Indents the lines by one level. Empty lines stay empty. */
export function indented(lines: readonly string[]): string[] {
  return lines.map((line) => (line === '' ? '' : `  ${line}`));
}

/** Returns a Ruby block: the `opening` line, the indented body, and `end`. */
export function block(opening: string, body: readonly string[]): string[] {
  return [opening, ...indented(body), 'end'];
}
