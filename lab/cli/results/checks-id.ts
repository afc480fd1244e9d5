import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { shortHash } from '../../util/ids/short-hash.ts';

/** The code that decides a verdict. */
const folders = [
  join(import.meta.dirname, '../../checks'),
  join(import.meta.dirname, '../../explain'),
  join(import.meta.dirname, '../../results'),
  join(import.meta.dirname, '../../run/record'),
  join(import.meta.dirname, '../../software'),
  join(import.meta.dirname, '../../store/migrations'),
  join(import.meta.dirname, '../../../scenarios'),
];

let id: string | undefined;

/** Returns an id that changes with the checks. The version of the package would not, in a checkout. */
export function checksId(): string {
  return (id ??= shortHash(folders.flatMap(modulesIn).join(''), 12));
}

function modulesIn(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' });
  const modules = files.filter((file) => /(?<!\.d)\.[jt]s$/.test(file)).sort();
  return modules.map((file) => readFileSync(join(folder, file), 'utf8'));
}
