import { hash } from 'node:crypto';
import { globSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import type { RunRecord } from '../../lab/results/record.ts';
import type { ExampleProject } from './example-project.ts';

const bin = join(import.meta.dirname, '..', '..', 'bin', 'lab.js');

/** The commands that a user types in the folder of a Vagrant project. */
export function commandsIn({ folder: cwd, env }: ExampleProject) {
  const options = { cwd, stdin: 'ignore', timeout: 40 * 60_000, maxBuffer: 100_000_000 } as const;
  const stderr = process.env['LAB_TEST_VERBOSE'] === undefined ? 'pipe' : (['pipe', 'inherit'] as const);
  const lab = (...args: string[]) =>
    execa(process.execPath, [bin, ...args], {
      ...options,
      env: { ...env, NO_COLOR: '1' },
      stderr,
      reject: false,
    });
  return {
    lab,
    vagrant: async (args: string[], more: Record<string, string> = {}) =>
      (await execa('vagrant', args, { ...options, env: { ...env, ...more } })).stdout,
    scenario: async (...args: string[]): Promise<RunRecord[]> => {
      const { stdout, stderr: progress } = await lab('scenario', ...args, '--json');
      if (!stdout.startsWith('[')) throw new Error(progress);
      return JSON.parse(stdout) as RunRecord[];
    },
    /** Returns a hash of each of the user's own files. */
    files: () =>
      globSync('**', { cwd, exclude: ['lab-results'] })
        .filter((file) => statSync(join(cwd, file)).isFile())
        .map((file) => `${file} ${hash('sha256', readFileSync(join(cwd, file)))}`)
        .toSorted(),
  };
}
