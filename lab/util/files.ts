import { readFileSync } from 'node:fs';
import { lstat, readFile, rename, unlink, writeFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

/** Returns the text of a file, or undefined if there is no such file. */
export async function readIfExists(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return undefined;
    throw error;
  }
}

/** Returns the text of a file, or an empty text if it cannot be read for any reason. */
export function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Replaces a file atomically: others see the old text or the new one. By default, waits until it is on disk. */
export async function replaceFile(
  file: string,
  text: string,
  { flush = true, mode = 0o666 }: { flush?: boolean; mode?: number } = {},
): Promise<void> {
  // It may be a link that somebody left there.
  await unlink(`${file}.new`).catch(() => undefined);
  await writeFile(`${file}.new`, text, { flush, mode });
  await renameWhenFree(`${file}.new`, file);
}

/** Windows refuses to rename while a reader or a virus scanner has one of the files open, so this tries for 5 s there. */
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
 * Replaces a file that lab wrote earlier, in a folder that may also hold files of the user. A link is replaced, its target stays.
 * @throws Error for another file
 */
export async function replaceOwnFile(
  file: string,
  text: string,
  isOwn: (text: string) => boolean,
  options: { flush?: boolean } = {},
): Promise<void> {
  const isLink = (await lstat(file).catch(() => undefined))?.isSymbolicLink() === true;
  const present = isLink ? '' : ((await readIfExists(file)) ?? '');
  if (present !== '' && !isOwn(present))
    throw new Error(`${file} is another file; move it, or name another folder`);
  await replaceFile(file, text, options);
}
