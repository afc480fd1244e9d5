// Checks of the sources: types, lint and format.
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';

const folder = dirname(import.meta.dirname);

/** The programs are named by their files, because on Windows node_modules/.bin has only scripts for shells. */
const commands = {
  types: ['typescript/bin/tsc'],
  'types of the page script': ['typescript/bin/tsc', '--project', 'reports/run/html/script'],
  lint: ['oxlint/bin/oxlint'],
  format: ['oxfmt/bin/oxfmt', '--check'],
};

type Title = keyof typeof commands;
const titles = Object.keys(commands) as Title[];

/**
 * Runs all checks side by side, and prints the output of each when it ends.
 * @returns how many passed and failed
 */
export async function staticChecks(): Promise<{ passed: number; failed: number }> {
  const print = (text: string): void => void process.stdout.write(text);
  const results = await Promise.all(titles.map((title) => staticCheck(title, print)));
  const passed = results.filter(Boolean).length;
  return { passed, failed: results.length - passed };
}

/**
 * Runs one check, and prints its output when it ends.
 * @param files what to check instead of the whole project
 * @returns whether it passed
 */
export function staticCheck(
  title: Title,
  print: (text: string) => void,
  files: string[] = [],
): Promise<boolean> {
  const [program = '', ...args] = [...commands[title], ...files];
  const startedMs = performance.now();
  return new Promise((resolve) => {
    const child = spawn(process.execPath, [join(folder, 'node_modules', program), ...args], {
      cwd: folder,
      env: { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' },
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding('utf8').on('data', (chunk: string) => (output += chunk));
    const end = (status: number): void => {
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
      print(`\n== ${title}: ${status === 0 ? 'ok' : 'failed'}, ${seconds} s\n${output}`);
      resolve(status === 0);
    };
    child.on('error', (error) => {
      output += `${error.message}\n`;
      end(1);
    });
    child.on('close', (status) => {
      end(status ?? 1);
    });
  });
}
