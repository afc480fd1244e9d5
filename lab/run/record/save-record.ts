import type { RunRecord } from '../../results/record.ts';
import { openStore } from '../../store/open-store.ts';
import { messageOf } from '../../util/errors.ts';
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

/** A run that has ended. Nothing is explained or judged yet. */
export interface MadeRun {
  facts: RunRecord;
  /** The texts of the files beside the record, by their paths. */
  files: ReadonlyMap<string, string>;
  /** Explains the facts, and runs the checks. */
  judge: (facts: RunRecord) => RunRecord;
  /** An interruption or a bug. The error is thrown once the record has been saved. */
  fatal?: { error: unknown } | undefined;
}

/** Returns the facts of a run as they are saved while it has no verdict. */
export function unjudged(facts: RunRecord): RunRecord {
  return { ...facts, broken: facts.broken ?? 'lab ended before it had judged the run' };
}

/**
 * Saves the facts first, so that they outlive any failure of the analysis, and then the judged record.
 * @param addFiles puts further files into the folder of the run
 */
export async function saveAndJudge(
  made: MadeRun,
  { outDirectory, night, progress }: SaveOptions,
  addFiles?: (directory: string) => Promise<void>,
): Promise<FinishedRun> {
  const store = openStore(outDirectory);
  const directory = await store.begin(unjudged(made.facts), made.files);
  await addFiles?.(directory);
  const { record, fatal } = judged(made);
  // An unfinished run belongs to no night. It cannot join a baseline, and a night that is resumed repeats it.
  const { note } = await store.finish(record, fatal === undefined ? (night ?? null) : null);
  if (note !== undefined) progress.note(note);
  if (fatal === undefined) return { record, directory };
  progress.note(`the run so far has been saved; see: lab explain ${shellQuote(directory)}`);
  throw fatal.error;
}

/** After a bug in the analysis, the record has the facts alone. */
function judged({ facts, judge, fatal }: MadeRun): { record: RunRecord } & Pick<MadeRun, 'fatal'> {
  try {
    return { record: judge(facts), fatal };
  } catch (error) {
    const broken = facts.broken ?? `its analysis failed: ${messageOf(error)}`;
    return { record: { ...facts, broken }, fatal: fatal ?? { error } };
  }
}
