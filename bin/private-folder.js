import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, symlinkSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/**
 * Returns a folder for the compiled program of a checkout that this user cannot write, e.g. because it
 * belongs to another one.
 * @param {string} packageFolder
 * @throws Error if another user could put code there
 */
export function privateFolder(packageFolder) {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), '.cache');
  const name = createHash('sha256').update(packageFolder).digest('hex').slice(0, 16);
  const folder = join(cache, `lab-compiled-${name}`);
  mkdirSync(cache, { recursive: true });
  unlessThere(() => mkdirSync(folder, { mode: 0o700 }));
  const found = lstatSync(folder);
  // Windows has neither owners nor modes of this kind; the access list of a user's profile keeps others out.
  const isShared =
    process.platform !== 'win32' && (found.uid !== process.geteuid() || (found.mode & 0o022) !== 0);
  if (!found.isDirectory() || isShared)
    throw Object.assign(new Error(`other users can write ${folder}`), { syscall: 'mkdir' });
  // What the program imports, and where its sources are. On Windows, only a junction needs no privilege.
  unlessThere(() =>
    symlinkSync(join(packageFolder, 'node_modules'), join(folder, 'node_modules'), 'junction'),
  );
  unlessThere(() => symlinkSync(packageFolder, join(folder, 'sources'), 'junction'));
  return folder;
}

function unlessThere(make) {
  try {
    make();
  } catch (error) {
    if (error.code !== 'EEXIST') throw error;
  }
}
