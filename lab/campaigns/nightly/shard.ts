import { UsageError, inQuotes } from '../../util/errors.ts';
import { maxShards, variantNameOf, type Night, type NightCell } from '../../results/nights/night.ts';
import { typicalSeconds, type Times } from './estimate.ts';
import { sum } from '../../results/figures.ts';

export type Shard = NonNullable<Night['shard']>;

/** Parses a text such as `2/3`. @throws UsageError if it has another form */
export function parseShard(text: string): Shard {
  const [, index = 0, of = 0] = (/^(\d{1,3})\/(\d{1,3})$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= of && of <= maxShards) return { index, of };
  throw new UsageError(
    `--shard: ${inQuotes(text)} is not of the form N/M, with N from 1 to M, and M at most ${maxShards}`,
    'write e.g. 1/3 for the first of three parts',
  );
}

type Splittable = Pick<NightCell, 'key' | 'stack' | 'label' | 'scenario' | 'repeats'>;

/**
 * Splits cells into `of` shards of about the same duration. Each shard gets few labs, because it has to
 * provision them itself. Whole labs are assigned first, each time the longest lab to the shortest shard
 * (longest processing time first, Graham 1969). Then single cells are moved out of the longest shard for as
 * long as that shortens the night. Uses fixed typical times, so that every host splits a night in the same
 * way. The cells of a shard keep their order.
 */
export function splitCells<T extends Splittable>(cells: readonly T[], of: number): T[][] {
  const sorted = [...cells].sort((a, b) => (a.key < b.key ? -1 : 1));
  const labs = [...Map.groupBy(sorted, variantNameOf).values()];
  labs.sort((a, b) => secondsOf(b) - secondsOf(a));
  const shards = Array.from({ length: of }, (): T[] => []);
  for (const lab of labs) {
    const lengths = shards.map(secondsOf);
    shards[lengths.indexOf(Math.min(...lengths))]?.push(...lab);
  }
  while (moveOne(shards));
  return shards.map((shard) => cells.filter((cell) => shard.includes(cell)));
}

/** How long it takes to provision the labs of a shard and to run its cells. */
export function shardSeconds<T extends Splittable>(cells: readonly T[], timesOf: (cell: T) => Times): number {
  const labs = new Map(cells.map((cell) => [variantNameOf(cell), timesOf(cell).provisionSeconds]));
  return sum([...labs.values()]) + sum(cells.map((cell) => cell.repeats * timesOf(cell).runSeconds));
}

const secondsOf = (shard: readonly Splittable[]): number => shardSeconds(shard, typicalSeconds);

/**
 * Moves one cell from the longest shard to another shard, choosing the move that saves most time.
 * @returns false if no move saves time
 */
function moveOne(shards: Splittable[][]): boolean {
  const lengths = shards.map(secondsOf);
  const longest = Math.max(...lengths);
  const from = shards[lengths.indexOf(longest)] ?? [];
  let best: { cell: Splittable; to: Splittable[]; seconds: number } | undefined;
  for (const cell of from)
    for (const to of shards) {
      if (to === from) continue;
      const without = secondsOf(from.filter((each) => each !== cell));
      const seconds = Math.max(without, secondsOf([...to, cell]));
      if (seconds < (best?.seconds ?? longest)) best = { cell, to, seconds };
    }
  if (best === undefined) return false;
  from.splice(from.indexOf(best.cell), 1);
  best.to.push(best.cell);
  return true;
}
