import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { didYouMean } from '../util/input/did-you-mean.ts';
import { UsageError, inQuotes, hostFailure } from '../util/errors.ts';
import { Night } from '../results/nights/night.ts';
import { reasonOf } from '../util/input/strict-schema.ts';
import { replaceFile, foldersIn } from '../util/files/files.ts';
import { makeFolder } from '../util/files/make-folder.ts';

const nightFile = 'night.json';

export function nightDirectory(folder: string, id: string): string {
  return join(folder, 'nights', id);
}

/** Writes night.json atomically and waits until it is on disk. @throws HostError if it cannot be written */
export async function saveNight(folder: string, night: Night): Promise<void> {
  const directory = nightDirectory(folder, night.id);
  try {
    await makeFolder(directory);
    await replaceFile(join(directory, nightFile), `${JSON.stringify(night, null, 2)}\n`);
  } catch (error) {
    const hint =
      "free some disk space, then continue with 'lab nightly --resume'; all finished runs are saved";
    throw hostFailure(`cannot write ${join(directory, nightFile)}`, error, hint);
  }
}

/** Finds a night by its id. @throws UsageError that suggests similar ids */
export function nightNamed(id: string, nights: readonly Night[]): Night {
  const found = nights.find((night) => night.id === id);
  if (found !== undefined) return found;
  const newest = nights.slice(-30).map((night) => night.id);
  throw new UsageError(
    `unknown night ${inQuotes(id)}`,
    newest.length === 0 ? "there are no nights yet; 'lab nightly' runs one" : didYouMean(id, newest),
  );
}

/** Reads the nights of a results folder, sorted by id. `unreadable` has those that cannot be read. */
export async function readNights(
  folder: string,
): Promise<{ nights: Night[]; unreadable: { night: string; problem: string }[] }> {
  const nights: Night[] = [];
  const unreadable: { night: string; problem: string }[] = [];
  for (const name of await foldersIn(join(folder, 'nights')))
    try {
      const text = await readFile(join(nightDirectory(folder, name), nightFile), 'utf8');
      const night = Night.parse(JSON.parse(text));
      const mismatch = `it contains ${night.id}, which does not match the name of the folder`;
      if (night.id === name) nights.push(night);
      else unreadable.push({ night: name, problem: mismatch });
    } catch (error) {
      unreadable.push({ night: name, problem: reasonOf(error) });
    }
  return { nights, unreadable };
}
