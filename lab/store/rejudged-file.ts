// The index has each run as it was judged when it was recorded. This cache has it as the current checks judge it.
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { RunSummary } from '../results/run-summary.ts';
import { unlessThrows } from '../util/errors.ts';
import { readOrEmpty, replaceFile } from '../util/files/files.ts';

const cacheFile = (folder: string): string => join(folder, '.rejudged.jsonl');

interface Line {
  /** The id of the code that has judged the run. The same code reads the line, so it needs no schema. */
  checks: string;
  summary: RunSummary;
}

const linesOf = (checks: string, summaries: Iterable<RunSummary>): string =>
  [...summaries].map((summary) => `${JSON.stringify({ checks, summary } satisfies Line)}\n`).join('');

/** Returns what these checks have made of these runs, by id, and deletes everything else from the cache. */
export async function readRejudged(
  folder: string,
  checks: string,
  runs: ReadonlySet<string>,
): Promise<Map<string, RunSummary>> {
  const lines = readOrEmpty(cacheFile(folder)).split('\n').filter(Boolean);
  const summaries = new Map<string, RunSummary>();
  for (const text of lines) {
    const line = unlessThrows(() => JSON.parse(text) as Line | null);
    if (line?.checks === checks && runs.has(line.summary.id)) summaries.set(line.summary.id, line.summary);
  }
  if (summaries.size < lines.length)
    await replaceFile(cacheFile(folder), linesOf(checks, summaries.values()), { flush: false }).catch(
      () => undefined,
    );
  return summaries;
}

/** Does nothing if the folder is read-only. A line that is lost is only made again. */
export async function addRejudged(folder: string, checks: string, summary: RunSummary): Promise<void> {
  await appendFile(cacheFile(folder), linesOf(checks, [summary])).catch(() => undefined);
}
