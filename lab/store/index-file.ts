import { open, rename, truncate, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { hostFailure } from '../util/errors.ts';
import { RunSummary } from '../results/run-summary.ts';
import { readIfExists, replaceFile } from '../util/files/files.ts';
import { validJson } from '../util/input/strict-schema.ts';

export const indexFile = 'index.jsonl';
/** Yield to the event loop after this many lines, because a measurement may be running in this process. */
const linesPerTurn = 250;

/** A line of the index. The sequence, not the clock, gives the order of runs. */
export const IndexEntry = z.strictObject({ sequence: z.int().positive(), ...RunSummary.shape });
export type IndexEntry = z.infer<typeof IndexEntry>;

interface IndexText {
  /** Keyed by run id. If a run has several lines, the last one wins. */
  entries: Map<string, IndexEntry>;
  /** True if the index is missing or has an invalid line, and has to be rewritten. */
  damaged: boolean;
}

export function summaryFrom({ sequence: _sequence, ...summary }: IndexEntry): RunSummary {
  return summary;
}

/** Reads the index without invalid lines. @throws HostError if the file cannot be read */
export async function readIndex(folder: string): Promise<IndexText> {
  const file = join(folder, indexFile);
  const text = await readIfExists(file).catch((error: unknown) => {
    throw hostFailure(`cannot read the index ${file}`, error);
  });
  if (text === undefined) return { entries: new Map(), damaged: true };
  const lines = text.split('\n');
  const entries = new Map<string, IndexEntry>();
  // Text after the last newline is an unfinished line.
  let damaged = lines.pop() !== '';
  for (const [i, line] of lines.entries()) {
    if (i % linesPerTurn === linesPerTurn - 1) await setImmediate();
    const entry = validJson(IndexEntry, line);
    if (entry === undefined) damaged = true;
    else entries.set(entry.id, entry);
  }
  return { entries, damaged };
}

/** Appends to the index, after removing an unfinished last line. The caller must hold the index lock. */
export async function appendToIndex(folder: string, entries: readonly IndexEntry[]): Promise<void> {
  if (entries.length === 0) return;
  const path = join(folder, indexFile);
  await using file = await open(path, 'a+');
  const completeBytes = (await readFile(path)).lastIndexOf('\n') + 1;
  // Truncate by path, because Windows cannot truncate through a handle that was opened for appending.
  if (completeBytes !== (await file.stat()).size) await truncate(path, completeBytes);
  try {
    await file.writeFile(linesOf(entries));
    await file.sync();
  } catch (error) {
    await truncate(path, completeBytes).catch(() => undefined);
    throw error;
  }
}

/**
 * Replaces the index. The caller must hold the index lock. An existing file that does not look like an index
 * may belong to the user, so it is renamed to index.jsonl.old.
 */
export async function writeIndex(folder: string, entries: readonly IndexEntry[]): Promise<void> {
  const file = join(folder, indexFile);
  const present = (await readIfExists(file)) ?? '';
  if (present !== '' && !present.includes('"sequence":')) await rename(file, `${file}.old`);
  await replaceFile(file, linesOf(entries));
}

function linesOf(entries: readonly IndexEntry[]): string {
  return entries.map((entry) => `${JSON.stringify(entry)}\n`).join('');
}
