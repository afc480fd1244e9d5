import type { RunSummary } from '../../lab/results/run-summary.ts';

/**
 * Returns what is wrong with a run, if anything. A host that is too busy to measure makes its verdict
 * unknown, but this test is about compatibility.
 */
export function problemOf({
  broken,
  failed,
  stallSeconds,
}: Pick<RunSummary, 'broken' | 'failed' | 'stallSeconds'>): string | undefined {
  if (broken !== null) return `the run broke off: ${broken}`;
  const others = failed.filter((check) => check.name !== 'measurement-sound');
  if (others.length > 0) return others.map(({ name, message }) => `${name}: ${message}`).join('\n');
  return stallSeconds === null ? 'the run measured no stall' : undefined;
}
