import { dirname, join } from 'node:path';
import { UsageError, hostFailure } from '../util/errors.ts';
import { readIfExists, replaceFile } from '../util/files/files.ts';
import { makeFolder } from '../util/files/make-folder.ts';

/** A file for a folder that the user named with --out. */
export interface OutFile {
  /** Relative to the folder. */
  path: string;
  text: string;
}

interface OutOptions {
  force: boolean;
  mode?: number;
  /** Returns true if lab wrote a file with this content, so that the file may be replaced without --force. */
  isOwn?: (text: string) => boolean;
}

/**
 * Writes new and changed files.
 * @throws UsageError if a file of the user would be overwritten without --force; then nothing is written
 */
export async function writeOut(
  folder: string,
  files: readonly OutFile[],
  { force, mode = 0o644, isOwn = () => false }: OutOptions,
): Promise<void> {
  try {
    const changed: OutFile[] = [];
    for (const file of files) {
      const existing = await readIfExists(join(folder, file.path));
      if (existing === file.text) continue;
      if (existing !== undefined && !force && !isOwn(existing)) throw overwriteError(join(folder, file.path));
      changed.push(file);
    }
    for (const { path, text } of changed) {
      const target = join(folder, path);
      await makeFolder(dirname(target));
      await replaceFile(target, text, { mode });
    }
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw hostFailure(`cannot write to ${folder}`, error, 'choose another --out');
  }
}

export function overwriteError(path: string): UsageError {
  return new UsageError(
    `${path} already exists with different content`,
    'overwrite it with --force, or choose another --out',
  );
}
