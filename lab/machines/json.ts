import { readFile } from 'node:fs/promises';
import type { z } from 'zod';

/** Returns undefined if the text is not JSON or does not match the schema. */
export function parseJson<T>(text: string, schema: z.ZodType<T>): T | undefined {
  try {
    return schema.safeParse(JSON.parse(text)).data;
  } catch {
    return undefined;
  }
}

/** Returns undefined if the file cannot be read, is not JSON or does not match the schema. */
export async function readJson<T>(file: string, schema: z.ZodType<T>): Promise<T | undefined> {
  return parseJson(await readFile(file, 'utf8').catch(() => ''), schema);
}
