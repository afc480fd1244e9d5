import { readdir, lstat, readFile, rename, unlink, writeFile } from 'node:fs/promises';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { dirname, join } from 'node:path';
import { makeFolder } from './make-folder.ts';
import { unlessThrows } from '../errors.ts';

/** Returns the result of a file operation, or undefined if there is no such file. */
export function ifExists<T>(operation: Promise<T>): Promise<T | undefined> {
  return operation.catch((error: unknown) => {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  });
}

export function readIfExists(file: string): Promise<string | undefined> {
  return ifExists(readFile(file, 'utf8'));
}

/** Returns the sorted names of the folders in a folder; none if it cannot be read. */
export async function foldersIn(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { withFileTypes: true }).catch(() => []);
  return entries.flatMap((entry) => (entry.isDirectory() ? entry.name : [])).sort();
}

/** Returns the text of a file, or an empty text if it cannot be read for any reason. */
export function readOrEmpty(file: string): string {
  return unlessThrows(() => readFileSync(file, 'utf8')) ?? '';
}

/**
 * Replaces a file atomically: others see the old text or the new one. By default, waits until it is on disk.
 */
export async function replaceFile(
  file: string,
  text: string,
  { flush = true, mode = 0o666 }: { flush?: boolean; mode?: number } = {},
): Promise<void> {
  // Delete any old temporary file first: it could be a symbolic link, and the write would follow it.
  await unlink(`${file}.new`).catch(() => undefined);
  await writeFile(`${file}.new`, text, { flush, mode });
  await renameWhenFree(`${file}.new`, file);
}

/**
 * Renames a file. On Windows this retries for 5 s, because a rename fails while a reader or a virus scanner
 * has either file open.
 */
export async function renameWhenFree(from: string, to: string, triesLeft = 50): Promise<void> {
  try {
    await rename(from, to);
  } catch (error) {
    const isInUse = ['EPERM', 'EACCES', 'EBUSY'].includes((error as NodeJS.ErrnoException).code ?? '');
    if (process.platform !== 'win32' || !isInUse || triesLeft === 0) throw error;
    await sleep(100);
    await renameWhenFree(from, to, triesLeft - 1);
  }
}

/**
 * Replaces a file that lab wrote earlier, in a folder that may also hold the user's files. A symbolic link is
 * replaced, not followed.
 * @throws Error if `isOwn` does not recognise the existing content
 */
export async function replaceOwnFile(
  file: string,
  text: string,
  isOwn: (text: string) => boolean,
  options: { flush?: boolean } = {},
): Promise<void> {
  const isLink = (await lstat(file).catch(() => undefined))?.isSymbolicLink() === true;
  const existing = isLink ? '' : ((await readIfExists(file)) ?? '');
  if (existing !== '' && !isOwn(existing))
    throw new Error(`${file} was not written by lab; move it, or choose another folder`);
  await replaceFile(file, text, options);
}

/** Writes files below a folder, and creates the folders that they need. */
export async function writeFiles(folder: string, files: ReadonlyMap<string, string>): Promise<void> {
  for (const [path, text] of files) {
    await makeFolder(dirname(join(folder, path)));
    await writeFile(join(folder, path), text);
  }
}
