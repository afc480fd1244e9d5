import { UsageError, inQuotes } from '../../util/errors.ts';
import { mostShards, type Night, type NightCell } from '../../results/night.ts';
import { typicalSeconds } from './estimate.ts';
import { labNameOf } from './lab-name.ts';
import { groupBy } from '../../util/group-by.ts';

export type Shard = NonNullable<Night['shard']>;

/** Parses a text such as `2/3`. @throws UsageError if it has another form */
export function parseShard(text: string): Shard {
  const [, index = 0, of = 0] = (/^(\d{1,3})\/(\d{1,3})$/.exec(text) ?? []).map(Number);
  if (index >= 1 && index <= of && of <= mostShards) return { index, of };
  throw new UsageError(
    `--shard: ${inQuotes(text)} is not of the form N/M, with N from 1 to M, and M at most ${mostShards}`,
    'write e.g. 1/3 for the first of three parts',
  );
}

type Splittable = Pick<NightCell, 'key' | 'stack' | 'edition' | 'label' | 'scenario' | 'repeats'>;

interface Timed<T> {
  cell: T;
  lab: string;
  seconds: number;
  provisionSeconds: number;
}

/**
 * Splits cells into `of` shards of about the same duration. Each shard gets few labs, because it has to provision them itself. Whole labs
 * are assigned first, each time the longest lab to the shortest shard (longest processing time first, Graham 1969). Then single cells are
 * moved out of the longest shard for as long as that shortens the night. Uses fixed typical times, so that every host splits a night in the
 * same way. The cells of a shard keep their order.
 */
export function splitCells<T extends Splittable>(cells: readonly T[], of: number): T[][] {
  const sorted = [...cells].sort((a, b) => (a.key < b.key ? -1 : 1));
  const timed = sorted.map((cell): Timed<T> => {
    const { runSeconds, provisionSeconds } = typicalSeconds(cell);
    return { cell, lab: labNameOf(cell), seconds: cell.repeats * runSeconds, provisionSeconds };
  });
  const labs = [...groupBy(timed, ({ lab }) => lab).values()];
  labs.sort((a, b) => secondsOf(b) - secondsOf(a));
  const shards = Array.from({ length: of }, (): Timed<T>[] => []);
  for (const lab of labs) {
    const lengths = shards.map(secondsOf);
    shards[lengths.indexOf(Math.min(...lengths))]?.push(...lab);
  }
  while (moveOne(shards));
  return shards.map((shard) => {
    const inShard = new Set(shard.map(({ cell }) => cell));
    return cells.filter((cell) => inShard.has(cell));
  });
}

function secondsOf(shard: readonly Timed<unknown>[]): number {
  const labs = new Map(shard.map(({ lab, provisionSeconds }) => [lab, provisionSeconds]));
  const provisioning = [...labs.values()].reduce((sum, each) => sum + each, 0);
  return shard.reduce((sum, { seconds }) => sum + seconds, provisioning);
}

/** Moves one cell from the longest shard to another shard, choosing the move that saves most time. @returns false if no move saves time */
function moveOne<T>(shards: Timed<T>[][]): boolean {
  const lengths = shards.map(secondsOf);
  const longest = Math.max(...lengths);
  const from = shards[lengths.indexOf(longest)] ?? [];
  let best: { cell: Timed<T>; to: Timed<T>[]; seconds: number } | undefined;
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
