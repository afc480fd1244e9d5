import { globSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';

const root = dirname(import.meta.dirname);
export const mochaProgram = join(root, 'node_modules', 'mocha', 'bin', 'mocha.js');

/** The parts of test/unit/ that need no programs, file modes, links or sockets of Linux. */
const portable = [
  'advice',
  'campaigns/nightly/regressions',
  'check.test.ts',
  'checks',
  'own-cluster',
  'reports',
  'results',
  'run/analysis',
  'scenarios',
  'software/logs.test.ts',
  'stack',
  'store/migrations',
];
const except = ['stack/plans'];

/** Returns the files of the unit tests that apply to this host, and the parts of test/unit/ that do not. */
export function unitTestFiles(): { files: string[]; leftOut: string[] } {
  const all = globSync('test/unit/**/*.test.ts', { cwd: root })
    .map((path) => path.replaceAll('\\', '/'))
    .sort();
  if (process.platform === 'linux') return { files: all, leftOut: [] };
  const isIn = (parts: string[], file: string): boolean =>
    parts.some((part) => `${file}/`.startsWith(`test/unit/${part}/`));
  const parts = readdirSync(join(root, 'test', 'unit')).filter((name) => /^[^.]+$|\.test\.ts$/.test(name));
  return {
    files: all.filter((file) => isIn(portable, file) && !isIn(except, file)),
    leftOut: [...parts.filter((name) => !portable.includes(name)), ...except],
  };
}
