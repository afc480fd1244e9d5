import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Hunt, findingName, type Violation } from '../../results/hunts/hunt.ts';
import { UsageError } from '../../util/errors.ts';
import { readIfExists, replaceFile } from '../../util/files/files.ts';
import { idTime } from '../../util/ids/id-time.ts';
import { reasonOf } from '../../util/input/strict-schema.ts';
import { stepsFileText } from '../../campaigns/hunt/steps-file.ts';
import { mergeByCause } from '../../campaigns/hunt/findings.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { shortHash } from '../../util/ids/short-hash.ts';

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
    return Hunt.parse(JSON.parse(text));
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

export function clusterHash({ stack, ownStack, edition, settings, maxStallSeconds }: LabSpec): string {
  return shortHash(JSON.stringify([ownStack?.plan ?? stack.name, edition, settings, maxStallSeconds]), 12);
}

/**
 * The tries of two hunts can be combined only if all these values are equal. A missing cluster hash (older
 * hunts) is ignored.
 */
const identifyingValues: Readonly<Record<string, (hunt: Hunt) => string | undefined>> = {
  'the name': ({ name }) => name,
  '--set': ({ set }) => set.toSorted().join(' ') || 'none',
  '--seed': ({ seed }) => String(seed),
  '--max-stall': ({ maxStall }) => maxStall ?? 'none',
  '--faults': ({ actions }) => actions.toSorted().join(','),
  '--random': ({ isRandom }) => (isRandom === true ? 'on' : 'off'),
  "the hash of the cluster's files and settings": ({ cluster }) => cluster,
  'the number of shards': ({ shard }) => String(shard.of),
};

function differenceOf(hunts: readonly Hunt[], compared = identifyingValues): string | undefined {
  return Object.entries(compared).flatMap(([what, valueOf]) => {
    const values = [...new Set(hunts.flatMap((hunt) => valueOf(hunt) ?? []))];
    return values.length > 1 ? `${what} differs (${values.join(' and ')})` : [];
  })[0];
}

/**
 * @throws UsageError if the stored hunt has another cluster or other options, so that its tries cannot be
 *   reused
 */
export function ensureSameHunt(stored: Hunt, asked: Hunt): void {
  const difference = differenceOf([stored, asked], {
    ...identifyingValues,
    '--shard': ({ shard }) => `${shard.index}/${shard.of}`,
  });
  if (difference !== undefined)
    throw new UsageError(
      `cannot resume the hunt on ${stored.name}: ${difference}`,
      'undo the change, or start a new hunt without --resume',
    );
}

/**
 * Merges the shards of a hunt.
 * @throws UsageError if they belong to different hunts, or a shard is given twice
 */
export function mergeShards(shards: readonly Hunt[]): Hunt {
  const [first] = shards;
  const difference = differenceOf(shards);
  const hasDuplicate = new Set(shards.map(({ shard }) => shard.index)).size < shards.length;
  if (first === undefined || difference !== undefined || hasDuplicate)
    throw new UsageError(
      `these are not different shards of one hunt: ${difference ?? 'a shard is given twice'}`,
      'give each shard the same stack and options, and its own --shard',
    );
  const missingShards = Array.from({ length: first.shard.of }, (_, n) => n + 1).filter(
    (index) => !shards.some(({ shard, isComplete }) => shard.index === index && isComplete),
  );
  return {
    ...(missingShards.length > 0 && { missingShards }),
    ...first,
    shard: { index: 1, of: 1 },
    seconds: Math.max(...shards.map(({ seconds }) => seconds)),
    isComplete: missingShards.length === 0,
    tries: shards.flatMap(({ tries }) => tries),
    findings: mergeByCause(shards.flatMap(({ findings }) => findings)),
    runs: Object.fromEntries(shards.flatMap(({ runs }) => Object.entries(runs))),
  };
}
