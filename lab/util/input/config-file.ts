import { readFile } from 'node:fs/promises';
import { UsageError, messageOf, unlessThrows } from '../errors.ts';
import { ifExists } from '../files/files.ts';

const maxBytes = 1024 * 1024;

/**
 * Reads a configuration file as editors save it: UTF-8 or, with a byte-order mark, UTF-16; with any line
 * endings.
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
  const text = decoded(bytes, name).replace(/\r\n?/g, '\n');
  if (text.trim() === '')
    throw new UsageError(`${name} is empty`, 'remove it, or write at least one setting');
  return text;
}

function decoded(bytes: Buffer, name: string): string {
  const encoding = encodingOf(bytes);
  const text = unlessThrows(() => new TextDecoder(encoding, { fatal: true }).decode(bytes));
  if (text !== undefined && !text.includes('\0')) return text;
  const before = new TextDecoder(encoding).decode(bytes).split(/[\0\ufffd]/)[0] ?? '';
  const line = before.split(/\r\n?|\n/).length;
  throw new UsageError(`${name}, line ${line}: not encoded as ${encoding.toUpperCase()}`, 'save it as UTF-8');
}

/** Detects the encoding from the byte-order mark, which PowerShell and Windows editors write. */
export function encodingOf(bytes: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if (bytes[0] === 0xff && bytes[1] === 0xfe) return 'utf-16le';
  if (bytes[0] === 0xfe && bytes[1] === 0xff) return 'utf-16be';
  return 'utf-8';
}
