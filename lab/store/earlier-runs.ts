import { join } from 'node:path';
import { messageOf } from '../util/errors.ts';
import type { RunRecord } from '../results/record.ts';
import type { Store } from '../results/store.ts';
import { openStore } from './open-store.ts';
import { sweepsIn } from './run-folder.ts';

/** More records hardly improve a prediction, and reading them takes time. */
const maxRecords = 40;

/**
 * Returns the newest records of a scenario on a stack, from a results folder and the sweeps in it.
 * @param note is called with a message for each record that is skipped because it cannot be read
 */
export async function earlierRuns(
  results: string,
  stack: string,
  scenario: string,
  note: (text: string) => void,
): Promise<RunRecord[]> {
  const folders = [results, ...(await sweepsIn(results)).map((name) => join(results, name))];
  const found: { store: Store; id: string }[] = [];
  const skip = (id: string, problem: string): void => {
    note(`note: ${id} is not used for predictions: ${problem.split('\n')[0] ?? ''}`);
  };
  for (const store of folders.map(openStore)) {
    const { runs, unreadable } = await store.read();
    const matching = runs.filter((run) => run.stack === stack && run.scenario === scenario);
    found.push(...matching.slice(-maxRecords).map(({ id }) => ({ store, id })));
    for (const { run, problem } of unreadable) if (run.includes(`-${stack}-${scenario}-`)) skip(run, problem);
  }
  const records: RunRecord[] = [];
  for (const { store, id } of found.sort((a, b) => (a.id < b.id ? -1 : 1)).slice(-maxRecords))
    try {
      records.push(await store.readRecord(id));
    } catch (error) {
      skip(id, messageOf(error));
    }
  return records;
}
