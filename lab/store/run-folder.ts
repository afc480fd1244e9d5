import { statSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import { hostFailure } from '../util/errors.ts';
import { worstOf, type RunRecord } from '../results/record.ts';
import { windowsOfAllServices } from '../results/clients/service-windows.ts';
import { RunSummary } from '../results/run-summary.ts';
import type { IndexEntry } from './index-file.ts';
import { recordFile, writeRecord } from './record-files.ts';
import { foldersIn, readOrEmpty, renameWhenFree, replaceFile, writeFiles } from '../util/files/files.ts';
import { makeFolder } from '../util/files/make-folder.ts';
import { validJson } from '../util/input/strict-schema.ts';
import { idTime } from '../util/ids/id-time.ts';

export const summaryFile = 'summary.json';
/** Prefix of the folder while a run is being written. */
export const savingPrefix = '.keeping-';

/** summary.json, from which an index can be restored without reading every record. */
const SummaryFileSchema = z.looseObject({
  /** Position in the order in which runs were added. */
  sequence: z.int().positive(),
  /** Size of the record that was summarised. The summary is invalid for another size. */
  recordBytes: z.int().nonnegative(),
  summary: z.unknown(),
});

interface SummaryFileContent {
  sequence: number | undefined;
  /**
   * undefined if the summary is missing, was written by an incompatible version of lab, or belongs to another
   * record.
   */
  summary: RunSummary | undefined;
}

/**
 * Writes the folder of a run and renames it when it is complete.
 * @throws HostError; no partial folder is left behind
 */
export async function writeRun(
  folder: string,
  record: RunRecord,
  files: ReadonlyMap<string, string>,
): Promise<string> {
  const tempFolder = join(folder, `${savingPrefix}${record.id}`);
  const directory = join(folder, record.id);
  let made = false;
  try {
    if (!/^[a-z0-9][\w.-]*$/i.test(record.id)) throw new Error('its id cannot be the name of a folder');
    await makeFolder(folder);
    await mkdir(tempFolder);
    made = true;
    await writeFiles(tempFolder, files);
    await writeRecord(tempFolder, record);
    await renameWhenFree(tempFolder, directory);
    return directory;
  } catch (error) {
    if (made) await rm(tempFolder, { recursive: true, force: true }).catch(() => undefined);
    const hint = 'free some disk space, or name another directory with --out';
    throw hostFailure(`cannot save run ${record.id} (${resultOf(record)}) in ${folder}`, error, hint);
  }
}

function resultOf(record: RunRecord): string {
  const seconds = worstOf(windowsOfAllServices(record))?.stallSeconds ?? null;
  return seconds === null ? record.verdict : `${record.verdict}, worst stall ${seconds.toFixed(1)} s`;
}

/**
 * Lists the folders that may hold a run. Skips sweeps, `nights`, and hidden folders such as half-written
 * runs.
 */
export async function runFolders(folder: string): Promise<string[]> {
  const names = await foldersIn(folder);
  return names.filter((name) => !name.startsWith('.') && !name.startsWith('sweep-') && name !== 'nights');
}

/** Size of a run's record; undefined if there is none. */
export function recordBytes(folder: string, run: string): number | undefined {
  const found = statSync(join(folder, run, recordFile), { throwIfNoEntry: false });
  return found?.isFile() === true ? found.size : undefined;
}

export function readSummaryFile(folder: string, run: string, bytes: number): SummaryFileContent {
  const stored = validJson(SummaryFileSchema, readOrEmpty(join(folder, run, summaryFile)));
  const summary = stored?.recordBytes === bytes ? RunSummary.safeParse(stored.summary).data : undefined;
  return { sequence: stored?.sequence, summary: summary?.id === run ? summary : undefined };
}

/** Writes summary.json without flushing it, since it can be rebuilt from the record. */
export async function writeSummaryFile(folder: string, entry: IndexEntry): Promise<void> {
  const text = summaryFileText(entry, recordBytes(folder, entry.id) ?? 0);
  await replaceFile(join(folder, entry.id, summaryFile), text, { flush: false });
}

/** The text of summary.json. @param bytes size of the record */
export function summaryFileText({ sequence, ...summary }: IndexEntry, bytes: number): string {
  return `${JSON.stringify({ sequence, recordBytes: bytes, summary })}\n`;
}

/** Name of the folder of a sweep that starts now, in the results folder. */
export function newSweepFolder(stack: string, scenario: string): string {
  return `sweep-${idTime(new Date())}-${stack}-${scenario}`;
}

/** Names of the folders of sweeps in a results folder, oldest first. */
export async function sweepsIn(results: string): Promise<string[]> {
  return (await foldersIn(results)).filter((name) => name.startsWith('sweep-'));
}
