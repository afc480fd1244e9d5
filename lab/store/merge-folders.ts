import { realpath, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { UsageError } from '../util/errors.ts';
import type { Night } from '../results/nights/night.ts';
import { joinShards, nightsOfShards } from '../results/nights/night-shards.ts';
import type { RunSummary } from '../results/run-summary.ts';
import type { UnreadableRun, Store } from '../results/store.ts';
import { copyRun, filesOfRun, sameRun, type RunFiles } from './copy-run.ts';
import { summaryFrom } from './index-file.ts';
import { linkLatest } from './latest-link.ts';
import { saveNight, readNights } from './night-files.ts';
import { openStore } from './open-store.ts';
import { reconcile } from './reconcile.ts';
import { summaryFileText, recordBytes } from './run-folder.ts';

export interface Merged {
  /** Runs that were copied, and those that already existed. */
  copied: string[];
  present: string[];
  /** Nights that were joined from shards. */
  joined: Night[];
  /** Unreadable records, which are copied, and unreadable nights, which are not. */
  unreadable: (UnreadableRun & { folder: string })[];
}

interface Run {
  id: string;
  from: string;
  files: RunFiles;
  /** undefined if its record cannot be read. */
  summary: RunSummary | undefined;
  /** True if the target already has it. */
  present: boolean;
}

interface Source {
  /** In the order in which they were added to the folder. */
  runs: Run[];
  nights: Night[];
  unreadable: Merged['unreadable'];
}

/**
 * Copies the runs of several results folders into one and joins the shards of each night. Everything is
 * checked before anything is copied. Merging twice has no further effect.
 * @throws UsageError if a different run or night would be overwritten; HostError if the target cannot be
 *   written
 */
export async function mergeFolders(into: string, folders: readonly string[]): Promise<Merged> {
  const sources: Source[] = [];
  for (const folder of folders) sources.push(await readSource(into, folder));
  const { joined, nights } = mergedNights(sources, (await readNights(into)).nights);
  const runs = await distinctRuns(into, sources);
  const allNights = [...joined, ...nights];
  const nightOf = new Map(allNights.flatMap(({ id, attempts }) => attempts.map(({ run }) => [run, id])));

  const store = openStore(into);
  await store.makeReady();
  // Update the target's index before copying, so that its existing runs are numbered before the new ones.
  await store.read();
  for (const night of allNights) await saveNight(into, night);
  const unreadable = sources.flatMap((source) => source.unreadable);
  const merged: Merged = { copied: [], present: [], joined, unreadable };
  for (const [i, { id, from, files, summary, present }] of inOrderOfNights(runs, allNights).entries()) {
    if (!present) {
      const entry = summary && { sequence: i + 1, ...summary, night: nightOf.get(id) ?? summary.night };
      await copyRun(from, into, id, files, entry && summaryFileText(entry, recordBytes(from, id) ?? 0));
    }
    (present ? merged.present : merged.copied).push(id);
  }
  await updateNights(store, nightOf);
  if (merged.copied.length > 0) await linkLatest(into, (await store.summaries()).at(-1)?.id);
  return merged;
}

/** Reads a folder without writing to it. @throws UsageError if it is missing, empty or the target */
async function readSource(into: string, folder: string): Promise<Source> {
  const found = await stat(folder).catch(() => undefined);
  if (found?.isDirectory() !== true) throw new UsageError(`there is no folder ${folder}`);
  if ((await realpath(folder)) === (await realpath(into).catch(() => resolve(into))))
    throw new UsageError(`${folder} cannot be merged into itself`, 'name another target with --out');
  const { entries, unreadable } = await reconcile(folder, { trusted: false });
  const runs: Run[] = [];
  const summaries = new Map(entries.map((entry) => [entry.id, summaryFrom(entry)]));
  for (const id of [...summaries.keys(), ...unreadable.map(({ run }) => run)]) {
    const summary = summaries.get(id);
    if (!isCopiable(id)) throw new UsageError(`${JSON.stringify(join(folder, id))} is not a valid run name`);
    runs.push({ id, from: folder, files: await filesOfRun(join(folder, id)), summary, present: false });
  }
  const { nights, unreadable: broken } = await readNights(folder);
  if (runs.length + nights.length + broken.length === 0)
    throw new UsageError(`there are no runs or nights in ${folder}`, 'name the results folders themselves');
  const brokenNights = broken.map(({ night, problem }) => ({ run: `nights/${night}`, problem }));
  return { runs, nights, unreadable: [...unreadable, ...brokenNights].map((each) => ({ ...each, folder })) };
}

/** Returns false for unsafe names, and for names that would clash with the index or baseline files. */
function isCopiable(run: string): boolean {
  return /^[a-z0-9][\w.-]*$/i.test(run) && !/^(?:index|baseline)\./i.test(run);
}

/** @throws UsageError for shards that do not belong together, or a night that would overwrite another one */
function mergedNights(
  sources: readonly Source[],
  existing: readonly Night[],
): { joined: Night[]; nights: Night[] } {
  const all = mostComplete(sources.flatMap((source) => source.nights));
  const shards = all.filter(({ shard }) => shard !== null);
  const nights = all.filter(({ shard }) => shard === null);
  const joined = mostComplete(
    nightsOfShards(shards).map((group) => withEarlierId(joinShards(group), existing)),
  );
  for (const { id } of joined)
    if (nights.some((night) => night.id === id))
      throw new UsageError(`${id} exists both as a complete night and as shards`, 'merge only one of them');
  const kept = (night: Night): Night[] =>
    mostComplete([...existing.filter(({ id }) => id === night.id), night]);
  return { joined: joined.flatMap(kept), nights: nights.flatMap(kept) };
}

/** Keeps the id that the night got when other shards were merged earlier. */
function withEarlierId(night: Night, existing: readonly Night[]): Night {
  const runs = new Set(night.attempts.map(({ run }) => run));
  const before = existing.find(
    ({ shard, attempts }) => shard === null && attempts.some(({ run }) => runs.has(run)),
  );
  return before === undefined ? night : { ...night, id: before.id };
}

/**
 * Picks the most complete copy of each night.
 * @throws UsageError if no copy contains all runs of the others
 */
function mostComplete(copies: readonly Night[]): Night[] {
  const nights = new Map<string, Night>();
  for (const copy of copies) {
    const other = nights.get(copy.id);
    if (other === undefined || isSubsetOf(other, copy)) nights.set(copy.id, copy);
    else if (!isSubsetOf(copy, other))
      throw new UsageError(
        `there are two different nights called ${copy.id}`,
        'if they are shards of one night, merge all of their folders at once into a new folder',
      );
  }
  return [...nights.values()];
}

function isSubsetOf(a: Night, b: Night): boolean {
  const runs = new Set(b.attempts.map(({ run }) => run));
  return a.attempts.every(({ run }) => runs.has(run));
}

/** Returns each run once. @throws UsageError for different runs with the same id */
async function distinctRuns(into: string, sources: readonly Source[]): Promise<Run[]> {
  const runs = new Map<string, Run>();
  for (const run of sources.flatMap((source) => source.runs)) {
    const other = runs.get(run.id);
    const present = (await stat(join(into, run.id)).catch(() => undefined)) !== undefined;
    const otherFolders = [...(other === undefined ? [] : [other.from]), ...(present ? [into] : [])];
    for (const otherFolder of otherFolders)
      if (!(await sameRun(join(run.from, run.id), join(otherFolder, run.id))))
        throw new UsageError(
          `${join(run.from, run.id)} and ${join(otherFolder, run.id)} are different runs with the same id`,
          'nothing was copied; move one of them to another folder',
        );
    if (other === undefined) runs.set(run.id, { ...run, present });
  }
  return [...runs.values()];
}

/** Keeps the runs of a night together, in the order of its attempts. */
function inOrderOfNights(runs: readonly Run[], nights: readonly Night[]): Run[] {
  const byId = new Map(runs.map((run) => [run.id, run]));
  const attemptsOf = new Map(nights.flatMap(({ attempts }) => attempts.map(({ run }) => [run, attempts])));
  const siblingsOf = ({ id }: Run): Run[] =>
    (attemptsOf.get(id) ?? []).flatMap(({ run }) => byId.get(run) ?? []);
  return [...new Set(runs.flatMap((run) => [...siblingsOf(run), run]))];
}

async function updateNights(store: Store, nightOf: ReadonlyMap<string, string>): Promise<void> {
  for (const { id, night } of await store.summaries()) {
    const now = nightOf.get(id);
    if (now !== undefined && now !== night) await store.add(await store.readRecord(id), now);
  }
}
