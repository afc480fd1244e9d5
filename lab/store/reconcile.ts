import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { messageOf } from '../util/errors.ts';
import type { RunSummary } from '../results/run-summary.ts';
import type { UnreadableRun } from '../results/store.ts';
import { summaryOf } from '../results/summarise.ts';
import { readIndex, type IndexEntry } from './index-file.ts';
import { readRecordFile, recordFile } from './record-files.ts';
import { readSummaryFile, recordBytes, runFolders } from './run-folder.ts';
import { readJson } from '../util/input/strict-schema.ts';

/** Yield to the event loop after this many folders, because a measurement may be running in this process. */
const foldersPerTurn = 100;

export interface Reconciled {
  /** Sorted by sequence number. */
  entries: IndexEntry[];
  /** Entries whose summary.json is missing, is invalid or has a different sequence number. */
  needSummaryFile: IndexEntry[];
  /** Entries that the index lacks. */
  fresh: IndexEntry[];
  unreadable: UnreadableRun[];
  /** True if the index has to be rewritten. */
  damaged: boolean;
}

interface Found {
  summary: RunSummary;
  /** The sequence number in summary.json. */
  storedSequence: number | undefined;
  hasValidFile: boolean;
}

/** What a run folder contains: a run, the reason why its record cannot be read, or no record (undefined). */
type Inspection = Found | string | undefined;

/** A cache of inspections, by the id of the run. */
type Inspections = Map<string, Inspection>;

export interface ReconcileOptions {
  /** If true (the default), keep the entries of the index without reading their folders again. */
  trusted?: boolean;
  /** A run to ignore. */
  except?: string;
  /** Results of an earlier call, which are used again. */
  inspections?: Inspections;
}

/**
 * Compares the index with the folders of runs. Runs that the index lacks are added at the end: first those
 * without a sequence in summary.json, sorted by id, then the others by sequence number. So a lost index is
 * restored in its old order, independent of clocks.
 */
export async function reconcile(
  folder: string,
  { trusted = true, except, inspections = new Map() }: ReconcileOptions = {},
): Promise<Reconciled> {
  const { entries: known, damaged } = await readIndex(folder);
  const entries: IndexEntry[] = [];
  const needSummaryFile: IndexEntry[] = [];
  const unreadable: UnreadableRun[] = [];
  const notInIndex: Found[] = [];
  const inspect = cachingInspector(folder, inspections);
  for (const run of await runFolders(folder)) {
    if (run === except) continue;
    const entry = known.get(run);
    if (entry !== undefined && trusted) {
      entries.push(entry);
      continue;
    }
    const found = await inspect(run, entry);
    if (found === undefined) continue;
    if (typeof found === 'string') unreadable.push({ run, problem: found });
    else if (entry === undefined) notInIndex.push(found);
    else {
      const updated = { ...found.summary, sequence: entry.sequence };
      entries.push(updated);
      if (needsSummaryFile(found, entry.sequence)) needSummaryFile.push(updated);
    }
  }
  entries.sort((a, b) => a.sequence - b.sequence);
  const added = numberAfter(entries, notInIndex);
  return {
    entries: [...entries, ...added.fresh],
    needSummaryFile: [...needSummaryFile, ...added.needSummaryFile],
    fresh: added.fresh,
    unreadable,
    damaged,
  };
}

/** Gives the runs that the index lacks sequence numbers above those of `entries`, which must be sorted. */
function numberAfter(
  entries: readonly IndexEntry[],
  notInIndex: readonly Found[],
): Pick<Reconciled, 'fresh' | 'needSummaryFile'> {
  const fresh: IndexEntry[] = [];
  const needSummaryFile: IndexEntry[] = [];
  let sequence = entries.at(-1)?.sequence ?? 0;
  for (const found of notInIndex.toSorted(byStoredOrder)) {
    sequence = Math.max(sequence + 1, found.storedSequence ?? 0);
    const entry = { sequence, ...found.summary };
    fresh.push(entry);
    if (needsSummaryFile(found, sequence)) needSummaryFile.push(entry);
  }
  return { fresh, needSummaryFile };
}

function byStoredOrder(a: Found, b: Found): number {
  const difference = (a.storedSequence ?? 0) - (b.storedSequence ?? 0);
  if (difference !== 0) return difference;
  return a.summary.id < b.summary.id ? -1 : 1;
}

function needsSummaryFile({ hasValidFile, storedSequence }: Found, sequence: number): boolean {
  return !hasValidFile || storedSequence !== sequence;
}

/** Returns a function that inspects the folder of a run, unless `inspections` already has the result. */
function cachingInspector(
  folder: string,
  inspections: Inspections,
): (run: string, entry: IndexEntry | undefined) => Promise<Inspection> {
  let nights: Map<string, string> | undefined;
  let inspectedCount = 0;
  return async (run, entry) => {
    if (inspections.has(run)) return inspections.get(run);
    if (++inspectedCount % foldersPerTurn === 0) await setImmediate();
    const nightOf = async (): Promise<string | null> => {
      nights ??= await nightsOfRuns(folder);
      return nights.get(run) ?? entry?.night ?? null;
    };
    const found = await inspectFolder(folder, run, nightOf);
    inspections.set(run, found);
    return found;
  };
}

async function inspectFolder(
  folder: string,
  run: string,
  nightOf: () => Promise<string | null>,
): Promise<Inspection> {
  const bytes = recordBytes(folder, run);
  if (bytes === undefined) return undefined;
  const { sequence: storedSequence, summary } = readSummaryFile(folder, run, bytes);
  if (summary !== undefined) return { summary, storedSequence, hasValidFile: true };
  try {
    const record = await readRecordFile(join(folder, run, recordFile));
    if (record.id !== run)
      return `it contains the record of ${record.id}, which does not match the name of the folder`;
    return { summary: summaryOf(record, await nightOf()), storedSequence, hasValidFile: false };
  } catch (error) {
    return messageOf(error).split('\n')[0] ?? '';
  }
}

const NightOfRuns = z.looseObject({ id: z.string(), attempts: z.array(z.looseObject({ run: z.string() })) });

/** Returns the night of each run. Unreadable nights are ignored. */
export async function nightsOfRuns(folder: string): Promise<Map<string, string>> {
  const runs = new Map<string, string>();
  for (const name of (await readdir(join(folder, 'nights')).catch(() => [])).sort()) {
    const night = await readJson(join(folder, 'nights', name, 'night.json'), NightOfRuns);
    if (night !== undefined) for (const { run } of night.attempts) runs.set(run, night.id);
  }
  return runs;
}
