import type { Hunt } from '../../results/hunts/hunt.ts';
import type { LabSpec } from '../../run/cluster/spec.ts';
import { UsageError } from '../../util/errors.ts';
import { shortHash } from '../../util/ids/short-hash.ts';
import { idsIn, mayBeSame, withId, withoutIds } from '../../util/text/hidden-id.ts';
import { mergeByCause } from './findings.ts';

/**
 * The ids of commands follow the hash, because they differ between the computers that run the shards.
 * Stored hunts have this hash, so what goes into it must not change.
 */
export function clusterHash({ stack, ownStack, settings, maxStallSeconds }: LabSpec): string {
  const cluster = JSON.stringify([ownStack?.plan ?? stack.name, 'current', settings, maxStallSeconds]);
  return idsIn(cluster).reduce(withId, shortHash(withoutIds(cluster), 12));
}

/**
 * The tries of two hunts can be combined only if all these values are equal. A value that is not known is
 * ignored.
 */
const identifyingValues: Readonly<Record<string, (hunt: Hunt) => string | null>> = {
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
    const differs = values.some((one) => values.some((other) => !mayBeSame(one, other)));
    return differs ? `${what} differs (${values.join(' and ')})` : [];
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
