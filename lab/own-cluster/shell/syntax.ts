import { parse, type ParsedScript } from 'unbash';
import type { NumberedLine } from '../model/shell-command.ts';
import { mentionsClusterChange } from './cluster-commands.ts';
import { prompt } from './transcript.ts';

export interface Parsed {
  tree: ParsedScript;
  /** Returns the line of the user's file for a position in the tree. */
  lineAt: (position: number) => number;
  /** Returns the position in the joined lines of the script, which has prompts and prose that the tree lacks. */
  positionOf: (position: number) => number;
  /** The first syntax error. The tree may lack everything after it. */
  error: { message: string; line: number } | undefined;
}

/** Matches a field of a template, such as <address> or {{ name }}, which the shell would take apart. */
const templateField = /(?<!<)<[A-Za-z](?:[\w .-]{0,60}\w)?>|\{\{[^}\n]*\}\}|<%[^%\n]*%>/g;
/** While a script is parsed, the characters of such fields are moved to this private area of Unicode. */
const privateArea = 0xe000;

const masked = (field: string): string =>
  field.replace(/[ -/:-@[-`{-~]/g, (sign) => String.fromCharCode(privateArea + sign.charCodeAt(0)));

export const unmasked = (text: string): string =>
  text.replace(/[\ue020-\ue07e]/g, (sign) => String.fromCharCode(sign.charCodeAt(0) - privateArea));

/** Matches a line that gives a script its structure, or that sets a variable. */
const shellSyntax =
  /(?:^|;)\s*(?:if|then|elif|else|fi|for|while|until|do|done|case|esac|function|exit|return)\b|^\s*[()]\s*$|[{}]|\(\)|<<|;;|&&|\|\||^\s*\w+=|\\$/;
const maxProseLines = 200;

/** Parses a script. Notes and saved sessions have prose between their commands; such lines are skipped. */
export function parseScript(script: readonly NumberedLine[]): Parsed {
  const shellPrompt = new RegExp(prompt);
  const lines = script.map(({ text }) => text.replace(shellPrompt, '').replace(templateField, masked));
  for (let skipped = 0; ; skipped++) {
    const tree = parse(lines.join('\n'));
    const indexAt = lineIndexer(lines);
    const [error] = tree.errors ?? [];
    const index = indexAt(error?.pos ?? 0);
    if (error === undefined || !isProse(lines[index] ?? '') || skipped === maxProseLines) {
      let removed = 0;
      const shifts = script.map(({ text }, n) => (removed += text.length - (lines[n]?.length ?? 0)));
      const lineAt = (position: number): number => script[indexAt(position)]?.line ?? 1;
      return {
        tree,
        lineAt,
        positionOf: (position) => position + (shifts[indexAt(position)] ?? 0),
        error: error && { message: error.message, line: lineAt(error.pos) },
      };
    }
    lines[index] = '';
  }
}

function isProse(line: string): boolean {
  return line.trim() !== '' && !shellSyntax.test(line) && !mentionsClusterChange(line);
}

/** Returns a function that finds the index of the line at a position of the joined lines. */
function lineIndexer(lines: readonly string[]): (position: number) => number {
  const starts = [0];
  for (const line of lines.slice(0, -1)) starts.push((starts.at(-1) ?? 0) + line.length + 1);
  return (position) => {
    let low = 0;
    let high = starts.length - 1;
    while (low < high) {
      const middle = Math.ceil((low + high) / 2);
      if ((starts[middle] ?? 0) <= position) low = middle;
      else high = middle - 1;
    }
    return low;
  };
}
