// `npm run check`: types, lint, format, and each unit test that has not yet passed with the files that it
// depends on as they are now. `npm run check -- --all` runs every unit test. It installs nothing.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mochaProgram, unitTestFiles } from '../portable-tests.js';
import { staticChecks } from '../static-checks.js';
import { fingerprintsOf, type Project } from './inputs.ts';

const root = join(import.meta.dirname, '..', '..');
/** Has an empty file for the fingerprint of each test file that has passed. */
const passes = join(root, 'node_modules', '.cache', 'passed-tests');

function readProject(): Project {
  const listed = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: root,
    encoding: 'utf8',
  });
  const files = listed.split('\0').filter((file) => file !== '' && existsSync(join(root, file)));
  return new Map(files.toSorted().map((file) => [file, readFileSync(join(root, file))]));
}

/** Runs test files, and returns whether Mocha succeeded, and the files that passed. */
async function runTests(files: string[]): Promise<{ isOk: boolean; passed: string[] }> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'lab-check-'));
  const output = join(folder.path, 'passed.json');
  const reporter = ['--reporter', join(import.meta.dirname, 'passed-files.ts'), '-O', `output=${output}`];
  // Many tests mostly wait, for a timer or a program.
  const jobs = `--jobs=${availableParallelism() + 4}`;
  const mocha = spawn(process.execPath, [mochaProgram, jobs, ...reporter, ...files], {
    cwd: root,
    stdio: 'inherit',
  });
  await once(mocha, 'close');
  const paths = existsSync(output) ? (JSON.parse(readFileSync(output, 'utf8')) as string[]) : [];
  return { isOk: mocha.exitCode === 0, passed: files.filter((file) => paths.includes(join(root, file))) };
}

async function runAffectedTests(all: boolean): Promise<boolean> {
  const { files, leftOut } = unitTestFiles();
  if (leftOut.length > 0)
    process.stdout.write(`These parts of test/unit need Linux: ${leftOut.join(', ')}\n`);
  const before = fingerprintsOf(files, readProject());
  const due = [...before]
    .filter(([, print]) => all || !existsSync(join(passes, print)))
    .map(([file]) => file);
  process.stdout.write(
    `${due.length} of ${files.length} test files run; the others have passed as they are.\n`,
  );
  if (due.length === 0) return true;

  const { isOk, passed } = await runTests(due);
  mkdirSync(passes, { recursive: true });
  // A pass does not count if a file was edited meanwhile.
  for (const [file, print] of fingerprintsOf(passed, readProject()))
    if (print === before.get(file)) writeFileSync(join(passes, print), '');
  return isOk;
}

const { values } = parseArgs({ options: { all: { type: 'boolean', default: false } } });
const output: string[] = [];
const [testsAreOk, checks] = await Promise.all([
  runAffectedTests(values.all),
  staticChecks(root, (text) => output.push(text)),
]);
process.stdout.write(output.join(''));
process.exitCode = testsAreOk && checks.failed === 0 ? 0 : 1;
