// `npm test [-- --ci | --complete | --unit [files]]`: installs what is missing, and runs the static checks, the unit
// tests and the suites of `suites.ts`. The output ends with the failures, the time of each suite, and the line
// "N passed, N failed".
import { chmodSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { readProject } from '../check/project.ts';
import { mochaProgram, unitTestFiles } from '../portable-tests.ts';
import { staticChecks } from '../static-checks.ts';
import { sweptFolder } from '../swept-folder.ts';
import { runUnlessPassed } from './passed-suites.ts';
import { mochaCommand, packagesOf, script, suitesOf, type Scope, type Suite } from './suites.ts';
import { openTally } from './tally.ts';

const root = join(import.meta.dirname, '..', '..');
const { values, positionals } = parseArgs({
  options: { ci: { type: 'boolean' }, complete: { type: 'boolean' }, unit: { type: 'boolean' } },
  allowPositionals: true,
});
const isLinux = process.platform === 'linux';
const isUnitOnly = values.unit === true;
const hasSuites = isLinux && !isUnitOnly;
const scope = scopeOf(values);
/** A suite takes a core and up to two clusters. */
const lanes = Math.min(4, availableParallelism());
const print = (text: string): void => void process.stdout.write(text);

function scopeOf({ ci, complete }: typeof values): Scope {
  if (complete === true) return 'complete';
  return ci === true ? 'ci' : 'quick';
}

/** The temporary folder of all suites. Their machines end with it. */
const scratch = sweptFolder(join(tmpdir(), 'lab'));
// Some tests, and apt, run as other users.
chmodSync(scratch.folder, 0o1777);
const env = {
  ...process.env,
  // No colour, because the closing lines of Mocha are read.
  NO_COLOR: '1',
  FORCE_COLOR: '0',
  [process.platform === 'win32' ? 'TEMP' : 'TMPDIR']: scratch.folder,
  LAB_TEST_FROZEN: scratch.folder,
};
const tally = openTally({ env, print, progressMs: 30_000 });

const unitTests = unitTestFiles();
const unitFiles = positionals.length > 0 ? positionals : unitTests.files;
const suites = hasSuites ? suitesOf(scope) : [];
const sideBySide: Suite[] = [
  ...suites.filter(({ needsHostAlone }) => needsHostAlone !== true),
  { title: 'unit tests', command: [process.execPath, mochaProgram, ...unitFiles] },
];
const alone = suites.filter(({ needsHostAlone }) => needsHostAlone === true);

function printEnd(): void {
  for (const { title } of [...sideBySide, ...alone])
    tally.add({ passed: 0, failed: 1 }, `${title}: not started`);
  const { lines, passed, failed } = tally.close();
  const lacking = [
    ...suitesOf(scope).map(({ title }) => title),
    `in test/unit, ${unitTests.leftOut.join(', ')}`,
  ];
  print(
    `\n${[...lines, ...(isLinux ? [] : lacking.map((title) => `== ${title}: needs Linux`))].join('\n')}\n`,
  );
  if (scope !== 'complete') print('Tests marked [long] did not run; --complete has them.\n');
  print(`\n${passed} passed, ${failed} failed\n`);
  if (failed > 0) process.exitCode ??= 1;
}

async function runSuite(suite: Suite): Promise<void> {
  const memory = { folder: join(root, 'node_modules', '.cache', 'passed-suites'), readProject };
  if (scope === 'complete') await runUnlessPassed(tally, suite, memory);
  else await tally.run(suite.title, suite.command);
}

async function runLane(queue: Suite[]): Promise<void> {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) await runSuite(next);
}

async function prepare(): Promise<void> {
  for (const group of packagesOf(scope))
    await tally.run(`install ${group}`, script('install-packages.ts', group));
  // It packs the checkout, which writes dist/ again, so no other suite may run meanwhile.
  if (scope !== 'quick')
    await runSuite({ title: 'the installed package', command: mochaCommand(scope, 'package') });
}

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
process.on('exit', printEnd);

if (hasSuites)
  await tally.run('programs of this host', [
    process.execPath,
    join(root, 'bin', 'lab.js'),
    'doctor',
    '--fix',
  ]);
const images = hasSuites
  ? tally.run('build the images', ['nice', ...script('build-images.ts', scope)])
  : undefined;
const prepared = hasSuites ? prepare() : undefined;
if (!isUnitOnly) tally.add(await staticChecks());
await prepared;
await Promise.all([images, ...Array.from({ length: lanes }, () => runLane(sideBySide))]);
await runLane(alone);
await scratch.remove();
