import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { hostFailure } from '../util/errors.ts';
import type { Pruning, Retention } from '../results/store.ts';
import { summaryFrom, writeIndex } from './index-file.ts';
import { linkLatest } from './latest-link.ts';
import { nightsOfRuns, reconcile } from './reconcile.ts';
import { chooseRuns } from './retention.ts';
import { savingPrefix } from './run-folder.ts';
import { readIfExists, ifExists } from '../util/files/files.ts';
import { fileStatsIn } from '../util/files/disk-usage.ts';

const removingPrefix = '.removing-';
const capturingPrefix = '.capturing-';
/** Unfinished folders that are older than this are deleted. */
const leftoverMs = 86_400_000;

/**
 * Deletes runs, which requires the lock of the index, or only lists them. Each folder is renamed first, so that an interruption leaves
 * no partial run.
 */
export async function pruneRuns(folder: string, retention: Retention, remove: boolean): Promise<Pruning> {
  const now = new Date();
  const { entries } = await reconcile(folder);
  const runs = entries.map(summaryFrom);
  const nightsByRun = await nightsOfRuns(folder);
  for (const { id, night } of runs) if (night !== null && !nightsByRun.has(id)) nightsByRun.set(id, night);
  const accepted = await acceptedRuns(folder, new Set(runs.map(({ id }) => id)));
  const chosen = chooseRuns(runs, { accepted, nightOf: nightsByRun }, retention, now);
  const toDelete = new Set(chosen.remove.map(({ run }) => run));
  const sized = await Promise.all(
    chosen.remove.map(async (each) => ({ ...each, bytes: await sizeOf(join(folder, each.run)) })),
  );
  const staying = entries.filter(({ id }) => !toDelete.has(id));
  // Delete a night when its last run is deleted. Keep a night that had no runs here: they may be in another
  // folder.
  const emptied = new Set(chosen.remove.map(({ run }) => nightsByRun.get(run)));
  for (const { id } of staying) emptied.delete(nightsByRun.get(id));
  const pruning: Pruning = {
    remove: sized,
    protected: chosen.protected,
    nights: (await readdir(join(folder, 'nights')).catch(() => []))
      .filter((night) => emptied.has(night))
      .sort(),
    leftovers: await leftovers(folder, now),
  };
  if (!remove) return pruning;
  for (const { run } of sized) await removeAtomically(folder, folder, run);
  for (const night of pruning.nights) await removeAtomically(folder, join(folder, 'nights'), night);
  for (const name of pruning.leftovers) await rm(join(folder, name), { recursive: true, force: true });
  await writeIndex(folder, staying);
  if (toDelete.size > 0) await linkLatest(folder, staying.at(-1)?.id);
  return pruning;
}

/**
 * Returns every run id that appears anywhere in baseline.json. Ignores the schema, so that accepted runs
 * survive format changes.
 * @throws HostError if it cannot be read
 */
async function acceptedRuns(folder: string, runs: ReadonlySet<string>): Promise<ReadonlySet<string>> {
  const file = join(folder, 'baseline.json');
  const named = new Set<string>();
  try {
    const text = (await readIfExists(file)) ?? '{}';
    JSON.parse(text, (key: string, value: unknown): unknown => {
      for (const word of [key, value]) if (typeof word === 'string' && runs.has(word)) named.add(word);
      return value;
    });
    return named;
  } catch (error) {
    const hint = 'nothing was deleted; repair the file, or move it away';
    throw hostFailure(`cannot read the accepted runs from ${file}`, error, hint);
  }
}

async function leftovers(folder: string, now: Date): Promise<string[]> {
  const names = (await readdir(folder)).filter((name) =>
    [savingPrefix, removingPrefix, capturingPrefix].some((prefix) => name.startsWith(prefix)),
  );
  const old: string[] = [];
  for (const name of names.sort()) {
    const found = await stat(join(folder, name)).catch(() => undefined);
    const isOld = found !== undefined && now.getTime() - found.mtimeMs > leftoverMs;
    if (isOld || name.startsWith(removingPrefix)) old.push(name);
  }
  return old;
}

async function removeAtomically(folder: string, parent: string, name: string): Promise<void> {
  const tempName = join(folder, `${removingPrefix}${name}`);
  try {
    await ifExists(rename(join(parent, name), tempName));
    await rm(tempName, { recursive: true, force: true });
  } catch (error) {
    throw hostFailure(`cannot delete ${join(parent, name)}`, error);
  }
}

async function sizeOf(directory: string): Promise<number> {
  return (await fileStatsIn(directory)).reduce((sum, { size }) => sum + size, 0);
}
