import { join } from 'node:path';
import { baselineOf, OlderBaseline } from './migrations/older-baseline.ts';
import type { Baseline } from '../results/nights/baseline.ts';
import { HostError, hostFailure } from '../util/errors.ts';
import { readJson, reasonOf } from '../util/input/strict-schema.ts';
import { regressedRunsIn } from './judgement-file.ts';
import { withIndexLock } from './open-store.ts';
import { readIfExists, replaceFile } from '../util/files/files.ts';
import { makeFolder } from '../util/files/make-folder.ts';

const baselineFile = 'baseline.json';

export const emptyBaseline: Baseline = { schema: 2, cells: {} };

/** Reads baseline.json; empty if there is none. @throws HostError if it cannot be read */
export async function readBaseline(folder: string): Promise<Baseline> {
  const file = join(folder, baselineFile);
  try {
    const text = await readIfExists(file);
    if (text === undefined) return emptyBaseline;
    return await baselineOf(JSON.parse(text), () => regressedRunsIn(folder));
  } catch (error) {
    throw new HostError(
      `cannot read the accepted runs from ${file}: ${reasonOf(error)}`,
      "repair the file, or move it away and accept a night with 'lab baseline accept'",
      error,
    );
  }
}

/**
 * Changes baseline.json under the lock of the index, so that concurrent changes do not overwrite each other.
 * @param change must not read or save runs, because that takes the same lock
 * @throws HostError if the file cannot be read or written; it is unchanged then
 */
export async function changeBaseline(
  folder: string,
  change: (baseline: Baseline) => Baseline,
): Promise<void> {
  const file = join(folder, baselineFile);
  await makeFolder(folder);
  await withIndexLock(folder, 'changing the accepted runs', async () => {
    const changed = change(await readBaseline(folder));
    try {
      await replaceFile(file, `${JSON.stringify(changed, null, 2)}\n`);
    } catch (error) {
      const hint = 'free some disk space and try again; nothing has changed';
      throw hostFailure(`cannot write ${file}`, error, hint);
    }
  });
}

/**
 * Writes a baseline of version 1 in the current format. Its migration trusts the stored judgements, so this must
 * happen before a night is judged by today's rules and stored again.
 */
export async function migrateBaselineFile(folder: string): Promise<void> {
  const older = await readJson(join(folder, baselineFile), OlderBaseline);
  if (older !== undefined) await changeBaseline(folder, (baseline) => baseline);
}
