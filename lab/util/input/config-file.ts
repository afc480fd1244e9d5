import { readFile } from 'node:fs/promises';
import { UsageError, messageOf } from '../errors.ts';
import { ifExists } from '../files/files.ts';
import { decodeText } from './decode-text.ts';

const maxBytes = 1024 * 1024;

/**
 * Reads a configuration file as editors save it.
 * @param name the file's name, for messages
 * @returns its text with \n as line ending, or undefined if there is no such file
 * @throws UsageError if it cannot be read, is empty, is not a text, or is larger than 1 MiB
 */
export async function readConfigFile(file: string, name: string): Promise<string | undefined> {
  const bytes = await ifExists(readFile(file)).catch((error: unknown) => {
    throw new UsageError(`cannot read ${name}: ${messageOf(error)}`);
  });
  if (bytes === undefined) return undefined;
  if (bytes.length > maxBytes)
    throw new UsageError(`${name} has ${bytes.length} bytes; at most ${maxBytes} are allowed`);
  const text = decodeText(bytes);
  if (text.includes('\0'))
    throw new UsageError(`${name} contains NUL bytes, so it is not a text in UTF-8`, 'save it as UTF-8');
  if (text.trim() === '')
    throw new UsageError(`${name} is empty`, 'remove it, or write at least one setting');
  return text;
}
