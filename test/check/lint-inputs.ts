// What the lint of a file depends on: its text, and the types of what it imports.
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { importsIn } from '../import-graph.ts';
import type { Project } from './inputs.ts';

const commonInputs = ['.oxlintrc.jsonc', 'globals.d.ts', 'package-lock.json', 'tsconfig.json'];

/**
 * Returns, for each file of code, a hash of all that its lint depends on.
 * @param declarationsOf returns the types of a file's exports, as the compiler has written them
 */
export function lintFingerprintsOf(
  project: Project,
  declarationsOf: (file: string) => string,
): Map<string, string> {
  const textOf = (file: string): string => project.get(file)?.toString() ?? '';
  const common = hash('sha256', commonInputs.map(textOf).join());
  const typeHashes = new Map<string, string>();

  function hashWithImports(file: string, text: string): string {
    const imported = importsOf(text).map((path) => posix.join(posix.dirname(file), path));
    return hash('sha256', [common, file, text, ...imported.map(typeHashOf)].join('\n'));
  }

  function typeHashOf(file: string): string {
    if (!typeHashes.has(file)) {
      // Ends a cycle of imports, which a unit test then reports.
      typeHashes.set(file, '');
      typeHashes.set(file, hashWithImports(file, declarationsOf(file)));
    }
    return typeHashes.get(file) ?? '';
  }

  const code = [...project.keys()].filter((file) => /\.[jt]s$/.test(file));
  return new Map(code.map((file) => [file, hashWithImports(file, textOf(file))]));
}

/** The compiler writes a type that it has inferred as `import("./file.ts").Name`. */
function importsOf(text: string): string[] {
  const inline = [...text.matchAll(/\bimport\(['"](\.[^'"]+)['"]\)/g)].map(([, path = '']) => path);
  return [...importsIn(text).map(({ path }) => path), ...inline];
}
