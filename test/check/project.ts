import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Project } from './inputs.ts';

const root = join(import.meta.dirname, '..', '..');

/** Returns the files of the checkout that git does not ignore. */
export function readProject(): Project {
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  });
  const files = listed.split('\0').filter((file) => file !== '' && existsSync(join(root, file)));
  return new Map(files.toSorted().map((file) => [file, readFileSync(join(root, file))]));
}
