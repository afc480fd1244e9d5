import { cp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { z } from 'zod';
import type { RunRecord } from '../../results/record.ts';
import { readRecordFile, recordFile } from '../../store/record-files.ts';
import { LabError, ignoring } from '../../util/errors.ts';
import { foldersIn, replaceFile } from '../../util/files/files.ts';
import { makeFolder } from '../../util/files/make-folder.ts';
import { idTime } from '../../util/ids/id-time.ts';
import { readJson } from '../../util/input/strict-schema.ts';

const prefix = 'tune-';
const runsFile = 'runs.json';
export const trialsFolder = 'trials';

/** The folder of each finished run, by a hash of everything that determines the run. */
const FinishedRuns = z.record(z.string(), z.string().regex(/^(?:trials\/)?[a-z0-9][\w.-]*$/i));

/** The folder of a tuning. It remembers its runs, so that a later tuning need not repeat them. */
export interface TuningFolder {
  path: string;
  remember(key: string, run: string): Promise<void>;
  /** Copies such a run from an earlier tuning, if there is one. */
  recall(key: string): Promise<{ record: RunRecord; run: string } | undefined>;
  /** Keeps later tunings from using these runs. */
  forgetRuns(): Promise<void>;
}

export async function openTuningFolder(results: string, stack: string): Promise<TuningFolder> {
  const names = (await foldersIn(results)).filter((name) => name.startsWith(prefix)).toReversed();
  const earlier = await Promise.all(
    names.map(async (name) => ({
      folder: join(results, name),
      runs: (await readJson(join(results, name, runsFile), FinishedRuns)) ?? {},
    })),
  );
  const path = join(results, `${prefix}${idTime(new Date())}-${stack}`);
  await makeFolder(path);
  const runs: Record<string, string> = {};
  const lenders = new Set<string>();
  let written = Promise.resolve();
  const remember = (key: string, run: string): Promise<void> => {
    runs[key] = run;
    return (written = written.then(() => replaceFile(join(path, runsFile), `${JSON.stringify(runs)}\n`)));
  };
  return {
    path,
    remember,
    recall: async (key) => {
      for (const {
        folder,
        runs: { [key]: run },
      } of earlier) {
        if (run === undefined) continue;
        const record = await readRecordFile(join(folder, run, recordFile)).catch(ignoring(LabError));
        if (record === null) continue;
        if (folder !== path) await cp(join(folder, run), join(path, run), { recursive: true });
        lenders.add(folder);
        await remember(key, run);
        return { record, run };
      }
      return undefined;
    },
    forgetRuns: async () => {
      for (const folder of [path, ...lenders]) await rm(join(folder, runsFile), { force: true });
    },
  };
}
