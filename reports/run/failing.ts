import type { ClientResult } from '../../lab/results/record.ts';
import { groupBy } from '../../lab/util/group-by.ts';

/** Errors that follow each other within this time count as one period. */
const maxGapMs = 1000;

/** A period in which a client got errors instead of blocking, from the first error to the last. */
export interface ErrorStretch {
  error: string;
  fromMs: number;
  toMs: number;
  operations: number;
}

/** Returns the periods of errors, grouped by kind of error. Periods of different kinds can overlap. */
export function errorStretchesOf({ samples }: Pick<ClientResult, 'samples'>): ErrorStretch[] {
  const failures = samples.error
    .flatMap((error, i) => (error === null ? [] : { error, endMs: samples.endMs[i] ?? 0 }))
    .sort((a, b) => a.endMs - b.endMs);
  const stretches: ErrorStretch[] = [];
  for (const { error, endMs } of [...groupBy(failures, (each) => each.error).values()].flat()) {
    const last = stretches.at(-1);
    if (last?.error !== error || endMs - last.toMs > maxGapMs)
      stretches.push({ error, fromMs: endMs, toMs: endMs, operations: 1 });
    else Object.assign(last, { toMs: endMs, operations: last.operations + 1 });
  }
  return stretches;
}
