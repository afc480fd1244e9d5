// Which files a test can depend on, as far as its source and the sources that it imports show that.
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { importsIn, type ImportGraph } from '../import-graph.ts';

/** The content of each file of the project, by its path from the root. */
export type Project = ReadonlyMap<string, Buffer>;

/** Every test runs with these. */
const commonInputs = ['.mocharc.json', 'package.json', 'package-lock.json', 'test/temporary-folder.ts'];

/** What a file starts by a path that it calculates. */
const started = new Map([['bin/lab.js', ['lab/cli/main.ts']]]);

/** It loads only the command that was typed. */
const commandLoader = 'lab/cli/load-commands.ts';
const isCommand = (file: string): boolean => file.startsWith('lab/cli/commands/');

/** A test that imports one of these has the names of all commands. */
const commandLists = [commandLoader, 'lab/cli/help.ts'];
const mayNameCommands = (file: string): boolean => /^(?:test|docs|examples)\/|\.md$/.test(file);

/** The name of a command begins a string, or follows `lab` or an option. */
const typedWord = /(?<=['"`]|\blab |--[\w-]+ (?:\w+ )?)\w+(?=['"`\s])/g;

const isCode = (file: string): boolean => /\.[jt]s$/.test(file);
const isProduct = (file: string): boolean => /^(?:lab|provisioners|reports|scenarios)\//.test(file);

/** Returns the paths that a source loads or reads, relative to itself. Of a calculated path, its start. */
function pathsIn(source: string): string[] {
  const imported = importsIn(source).flatMap(({ path, isTypeOnly }) => (isTypeOnly ? [] : path));
  const loaded = source.matchAll(/\bimport\('(\.[^']+)'\)/g);
  const urls = source.matchAll(/new URL\(\s*(?:['`]([^'`$]*))?[^,\n]*,\s*import\.meta\.url/g);
  const joined = source.matchAll(/import\.meta\.dirname((?:, '[^']*')*)/g);
  return [
    ...imported,
    ...[...loaded, ...urls].map(([, path = '']) => path),
    ...[...joined].map(([, parts = '']) => parts.replaceAll(", '", '/').replaceAll("'", '').slice(1)),
  ];
}

function filesAt(path: string, from: string, project: Project): string[] {
  const target = posix.join(posix.dirname(from), path).replace(/\/$/, '');
  if (project.has(target)) return [target];
  const below = [...project.keys()].filter((file) => target === '.' || file.startsWith(`${target}/`));
  // The product reads only its own files. From a folder that it does not name, it reads only guest programs.
  if (!isProduct(from)) return below;
  const namesFolder = /\w/.test(path);
  return below.filter((file) => isProduct(file) && (namesFolder || !isCode(file)));
}

function directInputs(file: string, project: Project): string[] {
  if (!isCode(file)) return [];
  const source = project.get(file)?.toString() ?? '';
  const named = pathsIn(source).flatMap((path) => filesAt(path, file, project));
  if (file === commandLoader) return named.filter((each) => !isCommand(each));
  // Tests run in the root, so some name pages and examples from there.
  const fromRoot = isProduct(file) ? [] : source.matchAll(/['`]((?:docs|examples)\/[^'`$]*|README\.md)/g);
  const pages = [...fromRoot].flatMap(([, path = '']) => filesAt(path, '.', project));
  return [...named, ...pages, ...(started.get(file) ?? [])];
}

function reachableFrom(files: Iterable<string>, graph: ImportGraph): Set<string> {
  const reached = new Set(files);
  // The loop also visits the files that it adds.
  for (const file of reached) for (const input of graph.get(file) ?? []) reached.add(input);
  return reached;
}

/** Returns the files that each test file depends on. */
export function inputsOf(tests: readonly string[], project: Project): Map<string, Set<string>> {
  const graph = new Map([...project.keys()].map((file) => [file, directInputs(file, project)]));
  const commands = [...project.keys()].filter(isCommand);
  const known = new Map<string, string[]>();

  /** Returns the commands that a test can type because it has this file: those that the file names. */
  function commandsIn(file: string): string[] {
    if (graph.get(file)?.some((each) => commandLists.includes(each))) return commands;
    const words = new Set(project.get(file)?.toString().match(typedWord));
    return commands.filter((command) => words.has(posix.basename(command, '.ts')));
  }

  function inputsOfTest(test: string): Set<string> {
    const inputs = reachableFrom([test], graph);
    const typed = inputs.has(commandLoader)
      ? [...inputs].filter(mayNameCommands).flatMap((file) => known.getOrInsertComputed(file, commandsIn))
      : [];
    return reachableFrom([...inputs, ...typed, ...commonInputs], graph);
  }

  return new Map(tests.map((test) => [test, inputsOfTest(test)]));
}

/** Returns, for each test file, a hash of all that it depends on. */
export function fingerprintsOf(tests: readonly string[], project: Project): Map<string, string> {
  const hashes = new Map([...project].map(([file, content]) => [file, hash('sha256', content)]));
  return new Map(
    [...inputsOf(tests, project)].map(([test, inputs]) => {
      const lines = [...inputs].map((file) => `${file} ${hashes.get(file) ?? ''}`);
      return [test, hash('sha256', [process.version, ...lines].join('\n'))];
    }),
  );
}
