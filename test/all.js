// `npm test`: installs what is missing, then runs the checks, the unit tests, a failover, a hunt and a twin
// on real virtual machines. `npm test -- --ci` adds the installed package, VirtualBox, Pacemaker and
// more suites on machines. `npm test -- --complete` adds the slowest ones, and the tests marked "[long]". The speed
// of the host never changes which tests run. `npm test -- --unit [files]` runs only unit tests. On Windows
// and macOS, suites that need Linux are named and not run. Suites run side by side, and each prints when it
// has ended. The output ends with the failures, the time of each suite, and the line "N passed, N failed".
import { spawn } from 'node:child_process';
import { chmodSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { ensureDependencies } from '../bin/dependencies.js';
import { failuresIn } from './failures.js';
import { mochaProgram, unitTestFiles } from './portable-tests.js';
import { staticChecks } from './static-checks.js';
import { sweptFolder } from './swept-folder.js';

const folder = dirname(import.meta.dirname);
const isLinux = process.platform === 'linux';
const unitOnly = process.argv[2] === '--unit' ? process.argv.slice(3) : undefined;
const isComplete = process.argv.includes('--complete');
const hasAllSuites = isComplete || process.argv.includes('--ci');
/** A suite takes a core and up to two clusters. */
const lanes = Math.min(4, availableParallelism());
let passed = 0;
let failed = 0;
/** Repeated at the end, because CI systems show only the end of a long log. */
const failures = [];
const headings = [];
/**
 * The temporary folder of all suites. A cluster in virtual time ends when its folder is gone, so none
 * outlives a stopped run.
 */
const { folder: scratch, remove } = sweptFolder(join(tmpdir(), 'lab'));
// Some tests, and apt, run as other users.
chmodSync(scratch, 0o1777);

/**
 * Runs a program, and shows its output when it has ended or this one is stopped.
 * @returns its status and output
 */
function run(title, [program, ...args]) {
  const startedMs = performance.now();
  return new Promise((resolve) => {
    // No colour: the closing lines are read below.
    const env = {
      ...process.env,
      NO_COLOR: '1',
      FORCE_COLOR: '0',
      [process.platform === 'win32' ? 'TEMP' : 'TMPDIR']: scratch,
      LAB_TEST_FROZEN: scratch,
    };
    const child = spawn(program, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const show = (how) => {
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
      const heading = `== ${title}: ${how}, ${seconds} s`;
      process.stdout.write(`\n${heading}\n${output}`);
      headings.push(heading);
      if (how !== 'ok') failures.push(`${heading}\n${failuresIn(output)}`);
    };
    const unfinished = () => {
      child.kill('SIGINT');
      failed += 1;
      show('unfinished');
    };
    process.prependListener('exit', unfinished);
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    child.on('error', (error) => (output += `${error.message}\n`));
    child.on('close', (status) => {
      process.off('exit', unfinished);
      show(status === 0 ? 'ok' : 'failed');
      resolve({ status, output });
    });
  });
}

/** Runs a program that prints the results of Mocha. One that cannot run on this host has failed. */
async function tally([title, command]) {
  const { status, output } = await run(title, command);
  const count = (word) => Number(new RegExp(`^\\s+(\\d+) ${word}`, 'm').exec(output)?.[1] ?? 0);
  passed += count('passing');
  failed += status === 0 ? count('failing') : Math.max(1, count('failing'));
}

const mocha = join(folder, 'node_modules', '.bin', 'mocha');
const unitTests = unitTestFiles();
const unitFiles = unitOnly?.length ? unitOnly : unitTests.files;
const matching = (pattern = '') => [
  '--fail-zero',
  '--grep',
  `${isComplete ? '^' : '^(?!.*\\[long])'}${pattern}`,
];
/** Without KVM these suites have virtual time, so they can yield to the others. */
const suite = (name, pattern) => [
  'nice',
  mocha,
  '--config',
  join('test', name, '.mocharc.json'),
  '--slow=20000',
  ...matching(pattern),
];
const script = (file, ...args) => [process.execPath, join(folder, 'test', file), ...args];
const stack = (name) => [`a failover of ${name}`, suite('stacks', `one failover of ${name} `)];
const otherStacks = [
  'heartbeat-etch-iscsi',
  'pacemaker-centos7',
  'heartbeat-lenny-vm',
  'heartbeat-etch-apache',
];
/** Its servers run in real time, so it does not yield. The test of the memory takes over an hour. */
const drills = suite('drills', '(?!the memory)').slice(1);
/** A browser has time limits in real time, so it does not yield either. */
const pages = ['the pages, in Chromium', suite('pages').slice(1)];
const withAllSuites = (...suites) => (hasAllSuites ? suites : []);
const whenComplete = (...suites) => (isComplete ? suites : []);

/**
 * The suites that lend their clusters come first, then the longest, so that all lanes end at about the same
 * time. VirtualBox follows the clock of the host, so it runs beside a single cluster. `failover` has the
 * sixth stack.
 */
const linuxSuites = () => [
  ...withAllSuites(['VirtualBox, without Linux guests', script('virtualbox/run.ts', ...matching())]),
  ['a failover on real machines', suite('failover')],
  hasAllSuites
    ? ['virtual time and workers', suite('virtual-time')]
    : ['a hunt', suite('virtual-time', 'a hunt finds')],
  ['own clusters: audit and twins', suite('own-clusters', '(?!a tuning of)')],
  ...withAllSuites(
    stack('pacemaker-nfs'),
    ['every fault in a real cluster', suite('contract')],
    ['commands on real machines', suite('e2e')],
    ...whenComplete(
      ['a tuning', suite('own-clusters', 'a tuning of')],
      ...otherStacks.map(stack),
      ['calibration of the NFS writer', suite('calibration', 'planted faults: NFSv3')],
      ['Vagrant, without guests', script('vagrant/run.ts', '--no-guests', ...matching())],
      ['the election of keepalived', suite('keepalived')],
    ),
    ['the packaged agents of Debian 12 and 13', suite('agents')],
    ['drills of databases and web services', drills],
    pages,
  ),
];
/** Its machines run in real time, so it has the host to itself, after all other suites. */
const realCluster = ['a measurement of a real cluster', suite('real-cluster')];
const runsAll = isLinux && unitOnly === undefined;
const suites = [
  ...(runsAll ? linuxSuites() : []),
  ['unit tests', [process.execPath, mochaProgram, ...unitFiles]],
];
const lastSuites = runsAll ? whenComplete(realCluster) : [];
/** What does not apply to this host. It counts neither as passed nor as failed. */
const notRun = isLinux
  ? []
  : [
      ...withAllSuites('the installed package'),
      ...whenComplete(realCluster[0]),
      ...linuxSuites().map(([title]) => title),
      `in test/unit, ${unitTests.leftOut.join(', ')}`,
    ].map((title) => `${title}: needs Linux`);

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
process.on('exit', () => {
  const left = [...suites, ...lastSuites].map(([title]) => `== ${title}: not started`);
  process.stdout.write(
    `\n${[...failures, ...headings, ...notRun.map((line) => `== ${line}`), ...left].join('\n')}\n`,
  );
  if (!isComplete) process.stdout.write('Tests marked [long] did not run; --complete has them.\n');
  process.stdout.write(`\n${String(passed)} passed, ${String(failed + left.length)} failed\n`);
});
const problem = await ensureDependencies(folder, { withDevelopment: true });
if (problem !== undefined) {
  process.stderr.write(`${problem.message}\nhint: ${problem.hint}\n`);
  process.exit(problem.exitCode);
}
if (runsAll) {
  const doctor = await run('programs of this host', [
    process.execPath,
    join(folder, 'bin', 'lab.js'),
    'doctor',
    '--fix',
  ]);
  if (doctor.status === 0) passed += 1;
  else failed += 1;
}
const prepare = async () => {
  const servers = isComplete ? 'drills' : 'postgres';
  for (const name of ['shellcheck', ...withAllSuites('keepalived', servers, 'ssh', 'vagrant', 'browser')])
    await run(`install ${name}`, script('install-packages.ts', name));
  // It packs the checkout, which writes dist/ again, so no other suite may run meanwhile.
  if (hasAllSuites) await tally(['the installed package', suite('package')]);
};
const images = runsAll && run('build the images', ['nice', ...script('build-images.ts')]);
const prepared = runsAll && prepare();
const found = unitOnly ? { passed: 0, failed: 0 } : await staticChecks();
passed += found.passed;
failed += found.failed;
await prepared;
const lane = async (queue) => {
  for (let next = queue.shift(); next !== undefined; next = queue.shift()) await tally(next);
};
await Promise.all([images, ...Array.from({ length: lanes }, () => lane(suites))]);
await lane(lastSuites);
await remove();
process.exitCode = failed === 0 ? 0 : 1;
