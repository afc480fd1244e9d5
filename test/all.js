// `npm test`: installs what is missing, then runs the checks, the unit tests, one failover and two twins on real virtual machines.
// `npm test -- --complete` adds the installed package, Vagrant, VirtualBox and the other tests on machines.
// Suites run side by side, and each prints when it has ended. The last line is "N passed, N failed".
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureDependencies } from '../bin/dependencies.js';
import { staticChecks } from './static-checks.js';

const folder = dirname(dirname(fileURLToPath(import.meta.url)));
const complete = process.argv.includes('--complete');
/** A suite takes a core and up to two clusters. */
const lanes = Math.min(4, availableParallelism());
let passed = 0;
let failed = 0;

/** Runs a program, and shows its output when it has ended or this one is stopped. @returns its status and output */
function run(title, [program, ...args]) {
  const startedMs = performance.now();
  return new Promise((resolve) => {
    // No colour: the closing lines are read below.
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' };
    const child = spawn(program, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
    let output = '';
    const show = (how) => {
      const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
      process.stdout.write(`\n== ${title}: ${how}, ${seconds} s\n${output}`);
    };
    const unfinished = () => show('unfinished');
    process.on('exit', unfinished);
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
const suite = (name, ...options) => [mocha, '--config', join('test', name, '.mocharc.json'), ...options];
const script = (file, ...args) => [process.execPath, '--import', 'tsx', join(folder, 'test', file), ...args];
const stack = (name) => [`a failover of ${name}`, suite('stacks', '--grep', `^${name}, from nothing `)];
const ifComplete = (...suites) => (complete ? suites : []);

/** The longest come first, so that all lanes end at about the same time. `failover` and `e2e` have the other two stacks. */
const suites = [
  ['own clusters: audit and two twins', suite('own-clusters')],
  ...ifComplete(
    ['every fault in a real cluster', suite('contract')],
    ['commands on real machines', suite('e2e')],
    ['virtual time and workers', suite('virtual-time')],
    ['VirtualBox, without Linux guests', script('virtualbox/run.ts')],
    ...['heartbeat-lenny-vm', 'pacemaker-nfs', 'heartbeat-etch-iscsi', 'heartbeat-etch-apache'].map(stack),
    ['calibration of the NFS writer', suite('calibration', '--grep', 'planted faults: NFSv3')],
    ['Vagrant, without guests', script('vagrant/run.ts', '--no-guests')],
  ),
  ['a failover on real machines', suite('failover')],
  ['unit tests', [mocha]],
];

for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));
const problem = await ensureDependencies(folder, { withDevelopment: true });
if (problem !== undefined) {
  process.stderr.write(`${problem.message}\nhint: ${problem.hint}\n`);
  process.exit(problem.exitCode);
}
const doctor = await run('programs of this host', [
  process.execPath,
  join(folder, 'bin', 'lab.js'),
  'doctor',
  '--fix',
]);
if (doctor.status === 0) passed += 1;
else failed += 1;
const prepare = async () => {
  for (const name of ['shellcheck', ...ifComplete('vagrant')])
    await run(`install ${name}`, script('install-packages.ts', name));
  // It packs the checkout, which writes dist/ again, so no other suite may run meanwhile.
  if (complete) await tally(['the installed package', suite('package')]);
};
const [found] = await Promise.all([staticChecks(folder, { cached: false }), prepare()]);
passed += found.passed;
failed += found.failed;
const lane = async () => {
  for (let next = suites.shift(); next !== undefined; next = suites.shift()) await tally(next);
};
await Promise.all(Array.from({ length: lanes }, lane));

process.stdout.write(`\n${String(passed)} passed, ${String(failed)} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;
