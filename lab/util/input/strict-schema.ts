import { readFile } from 'node:fs/promises';
import { z } from 'zod';
import { didYouMean } from './did-you-mean.ts';
import { inQuotes, messageOf, unlessThrows } from '../errors.ts';
import { durationSeconds } from '../time/duration.ts';

/** `maxStall` of lab.yaml and nightly.yaml. It is written as for --max-stall, and parsed into seconds. */
export const MaxStall = z
  .union([z.number().positive().max(86_400), z.string()], 'expected a duration, e.g. 30, 30s or 2m')
  .transform((value, context) => {
    if (typeof value === 'number') return value;
    const seconds = unlessThrows(() => durationSeconds(value, 'maxStall'));
    if (seconds !== undefined) return seconds;
    context.addIssue('expected a duration of at most one day, e.g. 30, 30s or 2m');
    return z.NEVER;
  })
  .optional();

/** A zod object that refuses unknown keys and suggests similar ones. */
export function strictShape<Shape extends z.ZodRawShape>(shape: Shape) {
  const known = Object.keys(shape);
  return z.strictObject(shape, {
    error: (issue) =>
      issue.code === 'unrecognized_keys'
        ? issue.keys.map((key) => `unknown key ${inQuotes(key)}; ${didYouMean(key, known)}`).join('; ')
        : undefined,
  });
}

/** A zod enum that suggests similar values. */
export function oneOf<const Values extends readonly [string, ...string[]]>(values: Values) {
  return z.enum(values, {
    error: ({ input }) =>
      typeof input === 'string'
        ? `unknown value ${inQuotes(input)}; ${didYouMean(input, values)}`
        : `expected one of ${values.join(', ')}`,
  });
}

/** The problems that zod found, each with its path: `nodes[1].role: missing`. */
export function schemaProblems(error: z.ZodError): string[] {
  return error.issues.map((issue) => {
    const path = z.core.toDotPath(issue.path);
    return path === '' ? plainMessage(issue) : `${path}: ${plainMessage(issue)}`;
  });
}

/**
 * Summarises an error in one line: the first three problems of a ZodError, or the first line of any other
 * error.
 */
export function reasonOf(error: unknown): string {
  if (!(error instanceof z.ZodError)) return messageOf(error).split('\n')[0] ?? '';
  const all = schemaProblems(error);
  const more = all.length > 3 ? `; and ${all.length - 3} more` : '';
  return `${all.slice(0, 3).join('; ')}${more}`;
}

const types: Readonly<Record<string, string>> = {
  record: 'a mapping',
  object: 'a mapping',
  array: 'a list',
  string: 'text',
  number: 'a number',
  boolean: 'true or false',
};

/**
 * Rewords zod's own messages about types and values. Messages that our schemas define are returned unchanged.
 */
export function plainMessage(issue: z.core.$ZodIssue): string {
  if (!issue.message.startsWith('Invalid ')) return issue.message;
  if (issue.message.endsWith('received undefined')) return 'missing';
  if (issue.code === 'invalid_type') return `expected ${types[issue.expected] ?? issue.expected}`;
  if (issue.code === 'invalid_value') return `expected ${issue.values.join(' or ')}`;
  return issue.message;
}

/** Parses JSON. @returns undefined if the text is not JSON or does not match the schema */
export function validJson<T>(schema: z.ZodType<T>, text: string): T | undefined {
  return unlessThrows(() => schema.safeParse(JSON.parse(text)).data);
}

/** Returns undefined if the file cannot be read, is not JSON or does not match the schema. */
export async function readJson<T>(file: string, schema: z.ZodType<T>): Promise<T | undefined> {
  return validJson(schema, await readFile(file, 'utf8').catch(() => ''));
}
