/** The variables that a script has set so far. Others stay in the text, and count as placeholders. */
type Variables = ReadonlyMap<string, string>;

/** Expands variables as the shell does in a here-document, where only a backslash prevents it. */
export function expandInText(text: string, variables: Variables): string {
  return text.replace(
    /\\.|\$\{(\w+)\}|\$(\w+)/g,
    (whole, braced?: string, plain?: string) => variables.get(braced ?? plain ?? '') ?? whole,
  );
}

/** Expands variables as the shell does in a command, where single quotes prevent it too. */
export function expandInCommand(command: string, variables: Variables): string {
  return command.replace(/"[^"]*"|'[^']*'|[^"']+/g, (part) =>
    part.startsWith("'") ? part : expandInText(part, variables),
  );
}
