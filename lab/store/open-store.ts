import { existsSync } from 'node:fs';
import { access, constants, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { HostError, messageOf, explainSystemError, hostFailure } from '../util/errors.ts';
import { holdLock } from '../util/files/file-lock.ts';
import type { RunRecord } from '../results/record.ts';
import type { Store, StoreContents } from '../results/store.ts';
import { summaryOf } from '../results/summarise.ts';
import { appendToIndex, readIndex, summaryFrom, writeIndex } from './index-file.ts';
import { linkLatest } from './latest-link.ts';
import { pruneRuns } from './prune.ts';
import { readRecordFile, recordFile, replaceRecordJson } from './record-files.ts';
import { reconcile, type ReconcileOptions, type Reconciled } from './reconcile.ts';
import { writeSummaryFile, writeRun } from './run-folder.ts';
import { makeFolder } from '../util/files/make-folder.ts';

const lockFile = 'index.lock';
/** Longer than it takes to restore a large index. */
const lockWaitMs = 60_000;
/** Enough for the records and logs of a few runs. */
const minFreeBytes = 64 * 1024 * 1024;

/** Opens a results folder, which does not have to exist. Keeps no file open. */
export function openStore(folder: string): Store {
  const failure = `cannot write the index of ${folder}`;
  return {
    folder,
    read: () => read(folder),
    summaries: async () => (await read(folder)).runs,
    readRecord: async (run) => {
      const file = join(folder, run, recordFile);
      if (!existsSync(file)) throw new HostError(`there is no file ${file}`);
      return await readRecordFile(file);
    },
    makeReady: () => makeReady(folder),
    keep: async (record, { night = null, files = new Map<string, string>() } = {}) => {
      const directory = await writeRun(folder, record, files);
      return { directory, ...(await publish(folder, record, night)) };
    },
    begin: (facts, files) => writeRun(folder, facts, files),
    finish: async (record, night) => {
      await explainSystemError(
        `cannot save the verdict of ${record.id}`,
        replaceRecordJson(join(folder, record.id), record),
      );
      return await publish(folder, record, night);
    },
    add: (record, night = null) => explainSystemError(failure, add(folder, record, night)),
    rebuild: async () => {
      if (!existsSync(folder)) return { runs: [], unreadable: [], notes: [] };
      return await bringUpToDate(folder, { trusted: false, inspections: new Map() });
    },
    prune: (retention, { remove }) =>
      explainSystemError(
        failure,
        remove
          ? withIndexLock(folder, 'removing runs', () => pruneRuns(folder, retention, true))
          : pruneRuns(folder, retention, false),
      ),
  };
}

/** Runs `work` while holding the lock of the index. `work` must not call methods of the store that write. */
export async function withIndexLock<T>(folder: string, purpose: string, work: () => Promise<T>): Promise<T> {
  await using _lock = await holdLock(join(folder, lockFile), purpose, { waitMs: lockWaitMs });
  return await work();
}

/** Reads the index and adds runs that it lacks. */
async function read(folder: string): Promise<StoreContents> {
  const options: ReconcileOptions = { inspections: new Map() };
  const found = await reconcile(folder, options);
  const stale = found.fresh.length > 0 || (found.damaged && found.entries.length > 0);
  return stale ? await bringUpToDate(folder, options) : contentsOf(found);
}

/** Updates the index. If it cannot be written or locked, the runs are still returned, with a note. */
async function bringUpToDate(folder: string, options: ReconcileOptions): Promise<StoreContents> {
  try {
    return await withIndexLock(folder, 'bringing the index up to date', async () => {
      const found = await reconcile(folder, options);
      await persist(folder, found, { whole: found.damaged || options.trusted === false });
      return contentsOf(found);
    });
  } catch (error) {
    const found = await reconcile(folder, options);
    return contentsOf(found, [`cannot write the index of ${folder}: ${messageOf(error)}`]);
  }
}

async function persist(folder: string, found: Reconciled, { whole }: { whole: boolean }): Promise<void> {
  for (const entry of found.needSummaryFile) await writeSummaryFile(folder, entry);
  if (whole) await writeIndex(folder, found.entries);
  else await appendToIndex(folder, found.fresh);
}

function contentsOf({ entries, unreadable }: Reconciled, notes: string[] = []): StoreContents {
  return { runs: entries.map(summaryFrom), unreadable, notes };
}

/** Makes a run whose folder is complete the latest one, and adds it to the index. */
async function publish(folder: string, record: RunRecord, night: string | null): Promise<{ note?: string }> {
  await linkLatest(folder, record.id);
  try {
    await add(folder, record, night);
    return {};
  } catch (error) {
    return { note: `the run is saved, but not yet in the index: ${messageOf(error)}` };
  }
}

async function add(folder: string, record: RunRecord, night: string | null): Promise<void> {
  await withIndexLock(folder, `adding ${record.id}`, async () => {
    const index = await readIndex(folder);
    let entries = [...index.entries.values()];
    if (index.damaged) {
      // Rebuild the index without this run first, so that this run gets the highest sequence number.
      const found = await reconcile(folder, { except: record.id });
      await persist(folder, found, { whole: true });
      entries = found.entries;
    }
    const last = entries.reduce((max, { sequence }) => Math.max(max, sequence), 0);
    // If another process has already indexed this run's folder, reuse its sequence number.
    const found = entries.find(({ id }) => id === record.id);
    const entry = { sequence: found?.sequence ?? last + 1, ...summaryOf(record, night) };
    await writeSummaryFile(folder, entry);
    // That process may have seen the run before it was judged.
    if (!isDeepStrictEqual(found, JSON.parse(JSON.stringify(entry)))) await appendToIndex(folder, [entry]);
  });
}

/** Creates the results folder if necessary. @throws HostError if runs could not be saved there */
export async function makeReady(folder: string, minBytes = minFreeBytes): Promise<void> {
  let freeBytes: number;
  try {
    await makeFolder(folder);
    await access(folder, constants.W_OK);
    const { bavail, bsize } = await statfs(folder);
    freeBytes = bavail * bsize;
  } catch (error) {
    throw hostFailure(`cannot save runs in ${folder}`, error, 'name another directory with --out');
  }
  if (freeBytes >= minBytes) return;
  const mib = (bytes: number): string => `${(bytes / 1_048_576).toFixed(0)} MiB`;
  throw new HostError(
    `cannot save runs in ${folder}: only ${mib(freeBytes)} are free; lab needs ${mib(minBytes)}`,
    "delete old runs with 'lab prune', or name another directory with --out",
  );
}
