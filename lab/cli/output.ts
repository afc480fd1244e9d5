import { styleText } from 'node:util';
import { problemOf } from '../results/cluster/health.ts';
import type { Health } from '../stack.ts';
import { printable, printableLines } from '../util/text/printable.ts';
import type { CliContext, GlobalOptions, OutputStream } from './program.ts';
import { jsonEscape } from '../../reports/shared/html.ts';
import { aligned } from '../../reports/document/terminal/layout.ts';
import type { Layout } from '../../reports/document/terminal/text.ts';

/**
 * Prints a result on stdout, with terminal escape sequences made harmless. Use `printNote` for notes and
 * errors.
 */
export function print(context: CliContext, text: string): void {
  context.stdout.write(withNewline(printableLines(text)));
}

/**
 * Like `print`, but keeps colour codes. Use it only for text from a report or `painter`, with untrusted parts
 * already sanitised.
 */
export function printColoured(context: CliContext, text: string): void {
  const safe = text
    .split(/(\u001b\[[\d;]*m)/)
    .map((part, i) => (i % 2 === 1 ? part : printableLines(part)))
    .join('');
  context.stdout.write(withNewline(safe));
}

function withNewline(text: string): string {
  return text.endsWith('\n') ? text : `${text}\n`;
}

/**
 * Prints JSON. Control characters are written as JSON escapes, so they cannot affect the terminal but parse
 * the same.
 */
export function printJson(context: CliContext, value: unknown): void {
  const text = JSON.stringify(value, null, 2).replace(/[\u007f-\u009f\p{Bidi_Control}]/gu, jsonEscape);
  context.stdout.write(`${text}\n`);
}

export function printResult(context: CliContext, { json }: GlobalOptions, data: unknown, text: string): void {
  if (json === true) printJson(context, data);
  else print(context, text);
}

export function layoutOf({ stdout, env }: CliContext, options: GlobalOptions): Layout {
  return { colour: allowsAnimation(stdout, env, options), width: stdout.columns ?? 100 };
}

/** Prints a note or an error on stderr. Escape sequences in it do not reach the terminal. */
export function printNote(context: CliContext, text: string): void {
  context.stderr.write(`${printableLines(text)}\n`);
}

export function healthLines(health: Health): string[] {
  return health.map((each) =>
    each.ok && each.problem === undefined
      ? `  ok    ${each.what}: ${each.found}`
      : `  ${each.ok ? 'note' : 'FAIL'}  ${problemOf(each)}`,
  );
}

/** Whether a stream gets colour and animation (https://no-color.org: any non-empty NO_COLOR). */
export function allowsAnimation(
  stream: OutputStream,
  env: NodeJS.ProcessEnv,
  options: { colour: boolean },
): boolean {
  return options.colour && stream.isTTY === true && !env['NO_COLOR'] && !env['CI'] && env['TERM'] !== 'dumb';
}

export function painter(hasColour: boolean) {
  return (style: Parameters<typeof styleText>[0], text: string): string =>
    hasColour ? styleText(style, text) : text;
}

/** Formats rows as left-aligned columns. A heading, if there is one, is just the first row. */
export function table(rows: readonly (readonly string[])[]): string {
  return aligned(rows.map((row) => row.map(printable))).join('\n');
}
