// `npm test`: installs what is missing, then runs the checks, the unit tests, one failover and two twins on real virtual machines.
// `npm test -- --complete` adds the installed package, Vagrant, VirtualBox and the other tests on machines, and `--minutes 60` leaves out the last suite if
// this host is too slow to finish it in time. The last line is "N passed, N failed".
import { spawn } from 'node:child_process';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ensureDependencies } from '../bin/dependencies.js';
import { staticChecks } from './static-checks.js';

const folder = dirname(dirname(fileURLToPath(import.meta.url)));
const bin = (name) => join(folder, 'node_modules', '.bin', name);

/** Runs a program and shows its output. @returns its status and output */
function run(program, args) {
  return new Promise((resolve) => {
    // No colour: the closing lines are read below.
    const env = { ...process.env, NO_COLOR: '1', FORCE_COLOR: '0' };
    const child = spawn(program, args, { cwd: folder, env, stdio: ['ignore', 'pipe', 'inherit'] });
    let output = '';
    child.stdout.on('data', (chunk) => {
      output += chunk;
      process.stdout.write(chunk);
    });
    child.on('error', (error) => resolve({ status: 1, output: `${output}\n${error.message}` }));
    child.on('close', (status) => resolve({ status: status ?? 1, output }));
  });
}

const count = (output, word) => Number(new RegExp(`^\\s+(\\d+) ${word}`, 'm').exec(output)?.[1] ?? 0);

const complete = process.argv.includes('--complete');
const limit = process.argv.indexOf('--minutes');
const limitMs = limit < 0 ? Infinity : Number(process.argv[limit + 1]) * 60_000;
let passed = 0;
let failed = 0;

/** Runs a program that counts as one test. */
async function check(title, program, args) {
  process.stdout.write(`\n== ${title}\n`);
  const { status } = await run(program, args);
  if (status === 0) passed += 1;
  else failed += 1;
}

const script = (file, ...args) => ['--import', 'tsx', join(folder, 'test', file), ...args];

/** Runs a program that prints the results of Mocha. Status 69 says that this host cannot run the tests. */
async function tally(title, program, args) {
  process.stdout.write(`\n== ${title}\n`);
  const { status, output } = await run(program, args);
  const failures = count(output, 'failing');
  passed += count(output, 'passing');
  if (status === 69 && program === process.execPath) process.stdout.write(`== ${title}: left out\n`);
  else failed += status !== 0 && failures === 0 ? 1 : failures;
}

function suite(title, folder, ...options) {
  const args = folder === undefined ? [] : ['--config', join('test', folder, '.mocharc.json')];
  return tally(title, bin('mocha'), [...args, ...options]);
}

const problem = await ensureDependencies(folder, { withDevelopment: true });
if (problem !== undefined) {
  process.stderr.write(`${problem.message}\nhint: ${problem.hint}\n`);
  process.exit(problem.exitCode);
}
await check('programs of this host', process.execPath, [join(folder, 'bin', 'lab.js'), 'doctor', '--fix']);
await run(process.execPath, script('install-packages.ts', 'shellcheck'));
const found = await staticChecks(folder, { cached: false });
passed += found.passed;
failed += found.failed;
await suite('unit tests');
await suite('a failover on real machines', 'failover');
await suite('own clusters: audit and two twins', 'own-clusters');
if (complete) {
  await suite('the installed package', 'package');
  await run(process.execPath, script('install-packages.ts', 'vagrant'));
  await tally('Vagrant, without guests', process.execPath, script('vagrant/run.ts', '--no-guests'));
  await tally('VirtualBox, without Linux guests', process.execPath, script('virtualbox/run.ts'));
  await suite('calibration of the NFS writer', 'calibration', '--grep', 'planted faults: NFSv3');
  const beganMs = performance.now();
  await suite('commands on real machines', 'e2e');
  const tookMs = performance.now() - beganMs;
  // The faults take up to 1.7 times as long as the commands. `performance.now()` counts from the start of this program.
  if (performance.now() + 2 * tookMs < limitMs) await suite('every fault in a real cluster', 'contract');
  else
    process.stdout.write('\n== every fault in a real cluster: left out, because too little time is left\n');
}

process.stdout.write(`\n${String(passed)} passed, ${String(failed)} failed\n`);
process.exitCode = failed === 0 ? 0 : 1;
