import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { huntHtml } from '../../../reports/hunt/html.ts';
import { huntJunit } from '../../../reports/hunt/junit.ts';
import { headlineOf } from '../../../reports/hunt/words.ts';
import { Hunt, findingName } from '../../results/hunt.ts';
import { UsageError } from '../../util/errors.ts';
import { readIfExists, replaceFile } from '../../util/files.ts';
import { idTime } from '../../util/id-time.ts';
import { reasonOf } from '../../util/strict-schema.ts';
import { stepsFileText } from '../scenarios/steps-file.ts';

export async function newHuntFolder(results: string, { name, shard }: Hunt): Promise<string> {
  const folder = join(
    results,
    `hunt-${idTime(new Date())}-${name}${shard.of === 1 ? '' : `-${shard.index}of${shard.of}`}`,
  );
  await mkdir(folder, { recursive: true });
  return folder;
}

/** @throws UsageError if there is none */
export async function latestHuntFolder(results: string): Promise<string> {
  const name = (await readdir(results).catch(() => []))
    .filter((each) => each.startsWith('hunt-'))
    .sort()
    .at(-1);
  if (name === undefined)
    throw new UsageError(`there is no hunt in ${results}`, "start one with 'lab hunt <stack> --for 1h'");
  return join(results, name);
}

export async function readHunt(folder: string): Promise<Hunt> {
  const file = join(folder, 'hunt.json');
  const text = await readIfExists(file);
  if (text === undefined) throw new UsageError(`there is no file ${file}`, 'name the folder of a hunt');
  try {
    return Hunt.parse(JSON.parse(text));
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${reasonOf(error)}`, 'start a new hunt');
  }
}

export async function saveHunt(folder: string, hunt: Hunt): Promise<void> {
  await replaceFile(join(folder, 'hunt.json'), `${JSON.stringify(hunt)}\n`);
}

/** Writes the scenario file of each finding. */
export async function writeFindings(folder: string, { findings }: Hunt): Promise<void> {
  for (const [n, finding] of findings.entries())
    await replaceFile(
      join(folder, `${findingName(n + 1)}.yaml`),
      stepsFileText(finding.steps, headlineOf(finding.harm)),
    );
}

export async function writeReports(folder: string, hunt: Hunt): Promise<void> {
  await saveHunt(folder, hunt);
  await writeFindings(folder, hunt);
  await replaceFile(join(folder, 'report.html'), huntHtml(hunt));
  await replaceFile(join(folder, 'junit.xml'), huntJunit(hunt));
}
