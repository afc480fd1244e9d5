import { join } from 'node:path';
import { z } from 'zod';
import { foldersIn, replaceFile } from '../util/files/files.ts';
import { readJson } from '../util/input/strict-schema.ts';
import { CellJudgement, Judgement, NightFinding, Rules } from '../results/nights/judgement.ts';
import { nightDirectory } from './night-files.ts';

/**
 * This file holds the judgement made when the night ended. Later changes to the accepted history do not
 * affect it.
 */
const judgementFile = 'judgement.json';

const StoredFinding = z.looseObject({ weight: NightFinding.shape.weight, runs: NightFinding.shape.runs });

const StoredJudgement = z.looseObject({
  cells: z.array(
    z.looseObject({
      cell: z.string(),
      verdict: CellJudgement.shape.verdict,
      findings: z.array(StoredFinding),
    }),
  ),
  rules: Rules,
  verdict: Judgement.shape.verdict,
});
type StoredJudgement = z.infer<typeof StoredJudgement>;

/** Returns the stored judgement; undefined if it is missing or unreadable. */
export async function readJudgement(folder: string, night: string): Promise<StoredJudgement | undefined> {
  return await readJson(join(nightDirectory(folder, night), judgementFile), StoredJudgement);
}

export async function saveJudgement(folder: string, judgement: Judgement): Promise<void> {
  const file = join(nightDirectory(folder, judgement.night), judgementFile);
  await replaceFile(file, `${JSON.stringify(judgement, null, 2)}\n`);
}

/** Returns the ids of the runs that showed a regression when their night was judged. */
export async function regressedRunsIn(folder: string): Promise<Set<string>> {
  const findings: z.infer<typeof StoredFinding>[] = [];
  for (const night of await foldersIn(join(folder, 'nights'))) {
    const { cells = [] } = (await readJudgement(folder, night)) ?? {};
    findings.push(...cells.flatMap((cell) => cell.findings));
  }
  return new Set(findings.filter(({ weight }) => weight === 'regression').flatMap(({ runs }) => runs));
}
