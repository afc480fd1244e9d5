import { readdirSync } from 'node:fs';
import { join } from 'node:path';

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

/**
 * Returns the arguments with which Node runs the unit tests that apply to this host, and the parts that do
 * not.
 * @param {string} folder the project's
 * @param {string[]} files to run instead
 */
export function unitTestsOf(folder, files = []) {
  const mocha = join(folder, 'node_modules', 'mocha', 'bin', 'mocha.js');
  if (process.platform === 'linux') return { args: [mocha, ...files], leftOut: [] };
  const all = readdirSync(join(folder, 'test', 'unit')).filter((name) => /^[^.]+$|\.test\.ts$/.test(name));
  return {
    args: [
      mocha,
      ...(files.length > 0
        ? files
        : [
            ...portable.map((name) => `test/unit/${name}`),
            ...except.map((name) => `--ignore=test/unit/${name}/**`),
          ]),
    ],
    leftOut: [...all.filter((name) => !portable.includes(name)), ...except],
  };
}
