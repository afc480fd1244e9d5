import type { RunRecord } from './record.ts';

/**
 * Returns true for a trial of a tuning, which lab ends on purpose after its first window. Any other run in a lab
 * either breaks, or goes on to read the versions of the machines and to collect their logs.
 */
export function isTrial({ broken, measurement, final, versions, files, windows }: RunRecord): boolean {
  const hasReadNothing = final === null && Object.keys(versions).length === 0 && files.length === 0;
  return broken === null && measurement === undefined && windows.length === 1 && hasReadNothing;
}
