import { randomBytes } from 'node:crypto';
import { mkdir, open, readFile, readdir, rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError, hostFailure } from '../util/errors.ts';
import { renameWhenFree, ifExists } from '../util/files/files.ts';
import { recordFile, samplesFile } from './record-files.ts';
import { savingPrefix, summaryFile } from './run-folder.ts';

/** Paths in the folder of a run. Folders come before their content. */
export interface RunFiles {
  folders: string[];
  files: string[];
}

/**
 * Lists the files of a run that have to be copied: all except unfinished ones and its summary, which is
 * created again.
 * @throws UsageError for a link or a device
 */
export async function filesOfRun(directory: string): Promise<RunFiles> {
  const found: RunFiles = { folders: [], files: [] };
  const walk = async (inside: string): Promise<void> => {
    for (const entry of await readdir(join(directory, inside), { withFileTypes: true })) {
      const path = join(inside, entry.name);
      if (entry.isDirectory()) {
        found.folders.push(path);
        await walk(path);
      } else if (!entry.isFile())
        throw new UsageError(
          `${join(directory, path)} is neither a file nor a folder`,
          'nothing was copied; remove it and try again',
        );
      else if (path !== summaryFile && !path.endsWith('.new')) found.files.push(path);
    }
  };
  await walk('');
  return found;
}

/** Returns true if two run folders have identical records and samples. Reports are not compared. */
export async function sameRun(a: string, b: string): Promise<boolean> {
  for (const name of [recordFile, samplesFile]) {
    const [one, other] = await Promise.all([a, b].map((run) => ifExists(readFile(join(run, name)))));
    if (one === undefined || other === undefined ? one !== other : !one.equals(other)) return false;
  }
  return true;
}

/**
 * Copies a run completely or not at all. Never replaces another run.
 * @param summary the text of its summary.json; undefined if its record cannot be read
 * @throws HostError if it cannot be written
 */
export async function copyRun(
  from: string,
  into: string,
  run: string,
  { folders, files }: RunFiles,
  summary: string | undefined,
): Promise<void> {
  const tempFolder = join(into, `${savingPrefix}${run}-${randomBytes(4).toString('hex')}`);
  try {
    await mkdir(tempFolder);
    for (const folder of folders) await mkdir(join(tempFolder, folder));
    for (const file of files) await copyToDisk(join(from, run, file), join(tempFolder, file));
    if (summary !== undefined) await writeFile(join(tempFolder, summaryFile), summary, { flush: true });
    if (await stat(join(into, run)).catch(() => undefined))
      throw new Error('a run with this id already exists');
    await renameWhenFree(tempFolder, join(into, run));
  } catch (error) {
    await rm(tempFolder, { recursive: true, force: true }).catch(() => undefined);
    const hint =
      'run the same command again when the problem is solved; runs that are already copied are skipped';
    throw hostFailure(`cannot copy run ${run} to ${into}`, error, hint);
  }
}

/** Copies a file and flushes it to disk while it is still open for writing, as Windows requires. */
async function copyToDisk(from: string, to: string): Promise<void> {
  await using source = await open(from);
  const { mode } = await source.stat();
  await writeFile(to, source.createReadStream(), { flush: true, mode });
}
