import type { Samples } from '../../../lab/results/record.ts';
import { highest } from '../../../lab/results/figures.ts';

/** The most operations of a client that a page has. If there are more, only the extremes are kept. */
export const maxPoints = 2400;

/** One operation as it is drawn. */
export interface Point {
  dueMs: number;
  /** From when the operation was due until it ended. */
  latencyMs: number;
  error: string | null;
}

export function pointsOf(samples: Samples): Point[] {
  return samples.dueMs.map((dueMs, i) => ({
    dueMs,
    latencyMs: Math.max(0, (samples.endMs[i] ?? dueMs) - dueMs),
    error: samples.error[i] ?? null,
  }));
}

/**
 * Reduces the points without changing the look of the chart. If there are more than `maxPoints`, divides the
 * run into intervals. Each keeps its fastest and its slowest operation, and the slowest operation with each
 * kind of error.
 */
export function thinned(points: readonly Point[], maxPoints: number): Point[] {
  if (points.length <= maxPoints) return [...points];
  const intervals = Math.max(1, Math.floor(maxPoints / 2));
  const size = points.length / intervals;
  return Array.from({ length: intervals }, (_, i) =>
    extremes(points.slice(Math.round(i * size), Math.round((i + 1) * size))),
  ).flat();
}

function extremes(points: readonly Point[]): Point[] {
  const errors = new Set(points.flatMap(({ error }) => error ?? []));
  const byError = [...errors].map((error) => points.filter((point) => point.error === error));
  const fastest = highest(points, ({ latencyMs }) => -latencyMs) ?? [];
  const slowest = [points, ...byError].flatMap((some) => highest(some, ({ latencyMs }) => latencyMs) ?? []);
  return [...new Set([fastest, slowest].flat())].sort((a, b) => a.dueMs - b.dueMs);
}
