import { readdir } from 'node:fs/promises';
import { idTime } from '../../util/id-time.ts';

/** Name of the folder of a sweep that starts now, in the results folder. */
export function newSweepFolder(stack: string, scenario: string): string {
  return `sweep-${idTime(new Date())}-${stack}-${scenario}`;
}

/** Names of the folders of sweeps in a results folder, oldest first. */
export async function sweepsIn(results: string): Promise<string[]> {
  const entries = await readdir(results, { withFileTypes: true }).catch(() => []);
  return entries
    .filter((entry) => entry.isDirectory() && entry.name.startsWith('sweep-'))
    .map((entry) => entry.name)
    .sort();
}
