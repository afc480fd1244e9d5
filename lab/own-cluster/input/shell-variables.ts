/**
 * The variables that a script has set so far. Unknown variables stay in the text, and count as placeholders.
 */
type Variables = ReadonlyMap<string, string>;

/**
 * Expands the variables in a here-document, where only a backslash prevents expansion. The backslashes stay.
 */
export function expandInText(text: string, variables: Variables): string {
  return text.replace(
    /\\.|\$\{(\w+)\}|\$(\w+)/g,
    (whole, braced?: string, plain?: string) => variables.get(braced ?? plain ?? '') ?? whole,
  );
}

/** Expands variables as the shell does in a command, where single quotes also prevent expansion. */
function expandInCommand(command: string, variables: Variables): string {
  return command.replace(/"[^"]*"|'[^']*'|[^"']+/g, (part) =>
    part.startsWith("'") ? part : expandInText(part, variables),
  );
}

const withoutComment = (line: string): string => line.replace(/("[^"]*"|'[^']*')|(?<!\S)#.*/g, '$1');

/** Matches what can precede a command: keywords, the head of a function, and a pattern of `case`. */
const keywords =
  /^(?:(?:if|then|elif|else|fi|while|until|do|done|case .{1,99}? in|esac|[{}()]|function [\w-]+|[\w-]+ ?\(\)\{?|[^\s(=]+\))(?:\s+|$))*/;
const declaration = /^(?:export|local|readonly|declare)(?: -\w+)* +/;
const assignment = /(\w+)=((?:"[^"]*"|'[^']*'|[^\s"'])*)\s*/gy;

/**
 * Follows the variables of a script without running it. `read` takes the next line, and returns its commands,
 * expanded and without plain assignments. A value that is set in a branch, a loop or a function is known only
 * until that block ends. A variable that a function sets stays unknown outside of functions, because any
 * later call can change it.
 */
export function scriptReader(): { variables: Variables; read: (line: string) => string[] } {
  const variables = new Map<string, string>();
  const changedInBlock: string[][] = [];
  const setByFunctions = new Set<string>();
  let functionDepth = Infinity; // The number of blocks around the function that is being defined, if any.
  let separator = ''; // What precedes the next command, e.g. `&&`. It may be on an earlier line.
  const followKeyword = (keyword: string): void => {
    if (/^(?:elif|else|fi|done|esac|[})]|;;)$/.test(keyword)) {
      for (const name of changedInBlock.pop() ?? []) variables.delete(name);
      if (changedInBlock.length <= functionDepth) functionDepth = Infinity;
    }
    if (/^function$|\(\)/.test(keyword)) functionDepth = Math.min(functionDepth, changedInBlock.length);
    if (/^(?:if|elif|else|do|case|.*\{|\(|;;)$/.test(keyword)) changedInBlock.push([]);
  };
  const readCommand = ([, text = '', end = '']: RegExpMatchArray): string[] => {
    if (text + end === '') return [];
    const start = keywords.exec(text)?.[0] ?? '';
    for (const keyword of [separator, ...start.split(/\s+/)]) followKeyword(keyword);
    const statement = text.slice(start.length).replace(declaration, '');
    const setAtRunTime = /^(?:for (\w+)|(?:IFS=\S* )?(?:read|unset) ([^<]*)|(\w+)\+=)/.exec(statement) ?? [];
    for (const name of setAtRunTime.slice(1).join(' ').split(' ')) variables.delete(name);
    const command = /^\w+=.*(?:`|\$\()/.test(statement) ? statement : statement.replace(assignment, '');
    const expanded = command === '' ? [] : [start + expandInCommand(command, variables)];
    for (const [, name = '', written = ''] of statement.matchAll(assignment)) {
      const value = expandInCommand(written, variables).replace(/"([^"]*)"|'([^']*)'/g, '$1$2');
      if (value !== variables.get(name)) changedInBlock.at(-1)?.push(name);
      const isCertain = command === '' && !/&&|\|/.test(separator) && !/[$`\\(]/.test(value);
      const isInFunction = functionDepth < Infinity;
      if (isInFunction && !text.startsWith('local ', start.length)) setByFunctions.add(name);
      if (isCertain && value.length <= 1000 && (isInFunction || !setByFunctions.has(name)))
        variables.set(name, value);
      else variables.delete(name);
    }
    separator = end;
    return expanded;
  };
  const commands = /\s*((?:"[^"]*"|'[^']*'|[^;&|])*)([;&|]*)/g;
  return { variables, read: (line) => [...withoutComment(line).matchAll(commands)].flatMap(readCommand) };
}
