import { globSync } from 'node:fs';
import { dirname } from 'node:path';

const root = dirname(import.meta.dirname);

/** Returns the project's files that match these patterns, by their path from its root. */
export const sourceFiles = (patterns: string[]): string[] =>
  globSync(patterns, { cwd: root }).map((path) => path.replaceAll('\\', '/'));

/** The files that each file imports. */
export type ImportGraph = ReadonlyMap<string, readonly string[]>;

/**
 * Returns the static imports and re-exports of relative paths in a source file that is formatted.
 */
export function importsIn(source: string): { path: string; isTypeOnly: boolean }[] {
  const statements = source.matchAll(/^(?:import|export) (type )?(?:[^;'=]*? from )?'(\.[^']+)';/gm);
  return [...statements].map(([, type, path = '']) => ({ path, isTypeOnly: type !== undefined }));
}

/** Returns each file that is part of a cycle, with its shortest cycle, e.g. `a -> b -> a`. */
export function cyclesIn(graph: ImportGraph): Map<string, string> {
  const cycles = new Map<string, string>();
  for (const file of graph.keys()) {
    const cycle = shortestCycle(graph, file);
    if (cycle !== undefined) cycles.set(file, cycle);
  }
  return cycles;
}

function shortestCycle(graph: ImportGraph, start: string): string | undefined {
  const routes = new Map([[start, start]]);
  // The loop also visits the entries that it adds, which makes this a breadth-first search.
  for (const [file, route] of routes)
    for (const imported of graph.get(file) ?? []) {
      if (imported === start) return `${route} -> ${start}`;
      if (!routes.has(imported)) routes.set(imported, `${route} -> ${imported}`);
    }
  return undefined;
}
