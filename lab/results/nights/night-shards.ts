import { UsageError } from '../../util/errors.ts';
import { inOrderOfPlan, type Night } from './night.ts';

/**
 * Returns a night's id without its shard suffix: `night-20261122T010000Z` for `night-20261122T010000Z-1of3`.
 */
export function wholeNightId({ id, shard }: Pick<Night, 'id' | 'shard'>): string {
  const suffix = shard === null ? '' : `-${shard.index}of${shard.of}`;
  return id.endsWith(suffix) ? id.slice(0, id.length - suffix.length) : id;
}

/**
 * Groups shards by night. Shards on different machines start at different times, so their ids differ, but
 * they share a seed.
 * @throws UsageError for shards that seem to belong to one night, but do not match
 */
export function nightsOfShards(shards: readonly Night[]): Night[][] {
  const bySeed = Map.groupBy(shards, (night) => Object.values(commonFacts(night)).join(' '));
  const groups = [...bySeed.values()].flatMap((group) =>
    // A seed that is set in nightly.yaml is the same for every night, so split such a group by id.
    hasUniqueIndexes(group) ? [group] : [...Map.groupBy(group, wholeNightId).values()],
  );
  for (const [i, group] of groups.entries())
    for (const other of groups.slice(i + 1)) {
      const a = group[0];
      const b = other[0];
      const haveSameId = wholeNightId(a) === wholeNightId(b);
      const areComplementary = a.shard?.of === b.shard?.of && hasUniqueIndexes([...group, ...other]);
      if (haveSameId || areComplementary) ensureSameNight(a, b);
    }
  return groups;
}

function hasUniqueIndexes(shards: readonly Night[]): boolean {
  return new Set(shards.map(({ shard }) => shard?.index)).size === shards.length;
}

/**
 * Joins shards into one night, as if a single machine had run it, with the id of the first shard. If a shard
 * is missing, `leftOut` lists it and the night has no end time. Cells and attempts are sorted, so the result
 * does not depend on how the night was split.
 * @throws UsageError for shards of different nights
 */
export function joinShards(given: readonly Night[]): Night {
  const shards = [...given].sort((a, b) => (a.shard?.index ?? 0) - (b.shard?.index ?? 0));
  const [first] = shards;
  const of = first?.shard?.of;
  if (first === undefined || of === undefined) throw new UsageError('there is no shard to join');
  for (const shard of shards) ensureSameNight(first, shard);
  const indexes = shards.map(({ shard }) => shard?.index ?? 0);
  const duplicate = indexes.find((index, i) => index === indexes[i + 1]);
  if (duplicate !== undefined)
    throw new UsageError(`shard ${duplicate} of ${of} of ${wholeNightId(first)} appears twice`);
  const missing = Array.from({ length: of }, (_, i) => i + 1).filter((index) => !indexes.includes(index));
  const cells = shards.flatMap((shard) => shard.cells).sort((a, b) => (a.key < b.key ? -1 : 1));
  for (const [i, { key }] of cells.entries())
    if (cells[i + 1]?.key === key)
      throw new UsageError(
        `${key} is in two shards of ${wholeNightId(first)}`,
        'all shards of a night must use the same nightly.yaml and the same version of lab',
      );
  const ended = shards.flatMap(({ endedAt }) => endedAt ?? []).sort();
  return {
    ...first,
    id: wholeNightId(first),
    startedAt: shards.map(({ startedAt }) => startedAt).reduce((a, b) => (a < b ? a : b)),
    endedAt: missing.length === 0 && ended.length === shards.length ? (ended.at(-1) ?? null) : null,
    hostClass: [...new Set(shards.map(({ hostClass }) => hostClass))].sort().join(' + '),
    shard: null,
    cells,
    attempts: inOrderOfPlan(
      cells,
      shards.flatMap((shard) => shard.attempts),
    ),
    leftOut: [
      ...shards.flatMap(({ leftOut }) => leftOut),
      ...missing.map((index) => ({
        cell: `shard ${index} of ${of}`,
        repeats: 1,
        why: 'its results folder was not among those that were merged',
      })),
    ],
  };
}

/** What all shards of a night have in common. */
function commonFacts(night: Night): Record<string, string> {
  return {
    'number of shards': String(night.shard?.of ?? 1),
    seed: String(night.seed),
    provider: night.provider,
  };
}

function ensureSameNight(first: Night, other: Night): void {
  const theirs = commonFacts(other);
  for (const [name, value] of Object.entries(commonFacts(first)))
    if (value !== theirs[name])
      throw new UsageError(
        `${first.id} and ${other.id} do not fit together: their ${name} is ${value} and ${theirs[name] ?? ''}`,
        'all shards of a night must use the same nightly.yaml and the same --seed',
      );
}
