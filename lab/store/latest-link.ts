import { lstat, rename, rm, symlink } from 'node:fs/promises';
import { join } from 'node:path';

/** Name of the link to the latest run in a results folder. */
export const latestLink = 'latest';
/** Temporary name of the link while it is replaced. */
const newLink = '.latest.new';

/**
 * Points `latest` to a run, or removes the link if there is none. Does nothing where links are impossible, or
 * if the user has a file or folder with this name.
 */
export async function linkLatest(folder: string, run: string | undefined): Promise<void> {
  const link = join(folder, latestLink);
  const present = await lstat(link).catch(() => undefined);
  if (present?.isSymbolicLink() === false) return;
  try {
    // Windows needs privileges for any link but a junction, and cannot rename a junction over another, so
    // remove the old link first.
    if (run === undefined || process.platform === 'win32') await rm(link, { force: true });
    if (run === undefined) return;
    await rm(join(folder, newLink), { force: true });
    await symlink(run, join(folder, newLink), 'junction');
    await rename(join(folder, newLink), link);
  } catch {
    // The link is only a convenience, so errors are ignored.
  }
}
