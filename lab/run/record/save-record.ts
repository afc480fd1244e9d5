import type { RunRecord } from '../../results/record.ts';
import { openStore } from '../../store/open-store.ts';
import type { Progress } from '../../util/progress.ts';

export interface FinishedRun {
  record: RunRecord;
  directory: string;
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
