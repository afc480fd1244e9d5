import type { ClientResult } from '../../lab/results/record.ts';

/** Errors that follow each other within this time count as one period: the client got errors, and did not wait. */
const togetherMs = 1000;

/** A time in which a client got errors instead of waiting, from the first one to the last. */
export interface ErrorStretch {
  error: string;
  fromMs: number;
  toMs: number;
  operations: number;
}

/** Periods of each kind of error, ordered by the first error of each kind: kinds can alternate. */
export function errorStretchesOf({ samples }: Pick<ClientResult, 'samples'>): ErrorStretch[] {
  const failures = failuresOf(samples);
  return [...new Set(failures.map((failure) => failure.error))].flatMap((error) =>
    stretchesOf(failures.filter((failure) => failure.error === error)),
  );
}

interface Failure {
  error: string;
  endMs: number;
}

function failuresOf({ error, endMs }: ClientResult['samples']): Failure[] {
  return error
    .flatMap((each, i) => (each === null ? [] : [{ error: each, endMs: endMs[i] ?? 0 }]))
    .sort((a, b) => a.endMs - b.endMs);
}

function stretchesOf(failures: readonly Failure[]): ErrorStretch[] {
  const stretches: ErrorStretch[] = [];
  for (const { error, endMs } of failures) {
    const last = stretches.at(-1);
    if (last === undefined || endMs - last.toMs > togetherMs)
      stretches.push({ error, fromMs: endMs, toMs: endMs, operations: 1 });
    else Object.assign(last, { toMs: endMs, operations: last.operations + 1 });
  }
  return stretches;
}
