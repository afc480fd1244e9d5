import type { RunRecord } from '../../results/record.ts';
import { openStore } from '../../store/open-store.ts';
import { shellQuote } from '../../util/programs/shell-quote.ts';
import type { Progress } from '../../util/progress.ts';

export interface FinishedRun {
  record: RunRecord;
  directory: string;
  /** If each server of a Vagrant project was broken in turn: all those runs, of which this is the worst. */
  each?: readonly FinishedRun[];
}

export interface SaveOptions {
  /** The results folder. */
  outDirectory: string;
  /** Id of the night that the run belongs to. */
  night?: string;
  progress: Progress;
}

/** Adds the run to the results folder, completely or not at all. @throws HostError if it cannot be written */
export async function saveRecord(
  record: RunRecord,
  { outDirectory, night, progress }: SaveOptions,
  files: ReadonlyMap<string, string> = new Map(),
): Promise<FinishedRun> {
  const { directory, note } = await openStore(outDirectory).keep(record, { night: night ?? null, files });
  if (note !== undefined) progress.note(note);
  return { record, directory };
}

/** Saves the facts of a run with the verdict `unknown`, so that they outlive any failure of the analysis. */
export async function saveFacts(
  facts: RunRecord,
  files: ReadonlyMap<string, string>,
  { outDirectory }: SaveOptions,
): Promise<string> {
  const broken = facts.broken ?? 'lab ended before it had judged the run';
  return await openStore(outDirectory).begin({ ...facts, broken }, files);
}

/**
 * Replaces the saved facts with the judged record.
 * @param fatal an interruption or a bug, which is thrown afterwards
 */
export async function saveVerdict(
  { record, directory }: FinishedRun,
  fatal: { error: unknown } | undefined,
  { outDirectory, night, progress }: SaveOptions,
): Promise<void> {
  // An unfinished run belongs to no night. It cannot join a baseline, and a night that is resumed repeats it.
  const { note } = await openStore(outDirectory).finish(record, fatal === undefined ? (night ?? null) : null);
  if (note !== undefined) progress.note(note);
  if (fatal === undefined) return;
  progress.note(`the run so far has been saved; see: lab explain ${shellQuote(directory)}`);
  throw fatal.error;
}
