// `npm run check`: types and format, and the lint and unit tests of each file that has not yet passed with
// its inputs as they are now. `npm run check -- --all` checks every file. It installs nothing.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { mochaProgram, unitTestFiles } from '../portable-tests.ts';
import { staticCheck } from '../static-checks.ts';
import { fingerprintsOf } from './inputs.ts';
import { lintFingerprintsOf } from './lint-inputs.ts';
import { readProject } from './project.ts';

const root = join(import.meta.dirname, '..', '..');
/** Has an empty file for the fingerprint of each file that has passed its tests or its lint. */
const passes = join(root, 'node_modules', '.cache', 'passed-tests');
/** `outDir` of tsconfig.json. */
const declarations = join(root, 'node_modules', '.cache', 'types');
/** Windows allows 32,000 characters in a command. */
const maxNamedFiles = 300;

const { values } = parseArgs({ options: { all: { type: 'boolean', default: false } } });
/** The output of the static checks, which follows that of the tests. */
const output: string[] = [];
const print = (text: string): void => void output.push(text);

/** Runs test files, and returns whether Mocha succeeded, and the files that passed. */
async function runTests(files: string[]): Promise<{ isOk: boolean; passed: string[] }> {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'lab-check-'));
  const list = join(folder.path, 'passed.json');
  const reporter = ['--reporter', join(import.meta.dirname, 'passed-files.ts'), '-O', `output=${list}`];
  // Many tests mostly wait, for a timer or a program.
  const jobs = `--jobs=${availableParallelism() + 4}`;
  const mocha = spawn(process.execPath, [mochaProgram, jobs, ...reporter, ...files], {
    cwd: root,
    stdio: 'inherit',
  });
  await once(mocha, 'close');
  const paths = existsSync(list) ? (JSON.parse(readFileSync(list, 'utf8')) as string[]) : [];
  return { isOk: mocha.exitCode === 0, passed: files.filter((file) => paths.includes(join(root, file))) };
}

function dueFiles(fingerprints: ReadonlyMap<string, string>): string[] {
  const due = [...fingerprints].filter(([, each]) => values.all || !existsSync(join(passes, each)));
  return due.map(([file]) => file);
}

/** A pass does not count if a file was edited meanwhile. */
function keepPasses(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): void {
  mkdirSync(passes, { recursive: true });
  for (const [file, each] of after) if (each === before.get(file)) writeFileSync(join(passes, each), '');
}

async function runAffectedTests(): Promise<boolean> {
  const { files, leftOut } = unitTestFiles();
  if (leftOut.length > 0)
    process.stdout.write(`These parts of test/unit need Linux: ${leftOut.join(', ')}\n`);
  const before = fingerprintsOf(files, readProject());
  const due = dueFiles(before);
  process.stdout.write(
    `${due.length} of ${files.length} test files run; the others have passed as they are.\n`,
  );
  if (due.length === 0) return true;

  const { isOk, passed } = await runTests(due);
  keepPasses(before, fingerprintsOf(passed, readProject()));
  return isOk;
}

/** The declarations of a JavaScript file are written by hand, beside it. */
function declarationsOf(file: string): string {
  const path = join(file.endsWith('.ts') ? declarations : root, file.replace(/\.[jt]s$/, '.d.ts'));
  return existsSync(path) ? readFileSync(path, 'utf8') : '';
}

/** The compiler comes first, because its declarations tell which files an edit concerns. */
async function checkTypesAndLint(): Promise<boolean> {
  const project = readProject();
  if (!(await staticCheck('types', print))) return false;
  const before = lintFingerprintsOf(project, declarationsOf);
  const due = dueFiles(before);
  if (due.length === 0) return true;

  const isOk = await staticCheck('lint', print, due.length > maxNamedFiles ? [] : due);
  if (isOk) keepPasses(before, lintFingerprintsOf(readProject(), declarationsOf));
  return isOk;
}

const results = await Promise.all([
  runAffectedTests(),
  checkTypesAndLint(),
  staticCheck('types of the page script', print),
  staticCheck('format', print),
]);
process.stdout.write(output.join(''));
process.exitCode = results.every(Boolean) ? 0 : 1;
