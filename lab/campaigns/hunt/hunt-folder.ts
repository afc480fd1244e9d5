import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { type Hunt, findingName, type Violation } from '../../results/hunts/hunt.ts';
import { UsageError } from '../../util/errors.ts';
import { readIfExists, replaceFile } from '../../util/files/files.ts';
import { StoredHunt } from '../../store/migrations/older-hunt.ts';
import { idTime } from '../../util/ids/id-time.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';
import { stepsFileText } from './steps-file.ts';

export async function newHuntFolder(results: string, { name, shard }: Hunt): Promise<string> {
  const suffix = shard.of === 1 ? '' : `-${shard.index}of${shard.of}`;
  const folder = join(results, `hunt-${idTime(new Date())}-${name}${suffix}`);
  await mkdir(folder, { recursive: true });
  return folder;
}

export async function latestHuntFolder(results: string): Promise<string> {
  const name = (await readdir(results).catch(() => [])).sort().findLast((each) => each.startsWith('hunt-'));
  if (name === undefined)
    throw new UsageError(`there is no hunt in ${results}`, "start one with 'lab hunt <stack> --for 1h'");
  return join(results, name);
}

export async function readHunt(folder: string): Promise<Hunt> {
  const file = join(folder, 'hunt.json');
  const text = await readIfExists(file);
  if (text === undefined) throw new UsageError(`there is no file ${file}`, 'name the folder of a hunt');
  try {
    return StoredHunt.parse(JSON.parse(text));
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${reasonOf(error)}`, 'start a new hunt');
  }
}

export async function saveHunt(folder: string, hunt: Hunt): Promise<void> {
  await replaceFile(join(folder, 'hunt.json'), `${JSON.stringify(hunt)}\n`);
}

export async function writeFindings(
  folder: string,
  { findings }: Hunt,
  headlineOf: (violation: Violation) => string,
): Promise<void> {
  for (const [n, finding] of findings.entries())
    await replaceFile(
      join(folder, `${findingName(n + 1)}.yaml`),
      stepsFileText(finding.steps, headlineOf(finding.harm)),
    );
}
