import { mkdirSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { unlessThrows } from '../errors.ts';

/**
 * Creates a folder and its parents, unless it exists. Node's `recursive` option is not used, because it hangs
 * on file systems that reject mkdir with ENOENT, such as /proc.
 */
export async function makeFolder(path: string, { mode = 0o777 }: { mode?: number } = {}): Promise<void> {
  await Promise.resolve().then(() => {
    makeFolderSync(path, mode);
  });
}

export function makeFolderSync(path: string, mode = 0o777): void {
  if (isFolder(path)) return;
  const parent = dirname(path);
  if (parent !== path) makeFolderSync(parent, mode);
  try {
    mkdirSync(path, { mode });
  } catch (error) {
    // Ignore the error if another process has just created the folder.
    if (!isFolder(path)) throw error;
  }
}

function isFolder(path: string): boolean {
  return unlessThrows(() => statSync(path).isDirectory()) ?? false;
}
