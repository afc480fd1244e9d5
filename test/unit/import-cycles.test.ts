// import-rules.ts keeps folders from importing each other. This test does the same for files, also within a folder.
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect } from 'chai';
import { cyclesIn, importsIn, sourceFiles, type ImportGraph } from '../import-graph.ts';

const root = join(import.meta.dirname, '..', '..');

function graphOfSources(): ImportGraph {
  const files = sourceFiles(['{bench,bin,lab,provisioners,reports,scenarios}/**/*.[jt]s']);
  const importedBy = (file: string): string[] =>
    importsIn(readFileSync(join(root, file), 'utf8')).map(({ path }) =>
      posix.join(posix.dirname(file), path),
    );
  return new Map(files.map((file) => [file, importedBy(file)]));
}

describe('the imports of the sources', () => {
  it('have no cycle, not even of types', () => {
    const graph = graphOfSources();
    expect(graph.get('lab/check.ts')).to.include('lab/util/errors.ts');
    expect(
      [...cyclesIn(graph).values()],
      'cycles; move what these files share into a file of its own',
    ).to.deep.equal([]);
  });
});

describe('the search for cycles', () => {
  it('reads imports and exports of other files, and leaves out packages', () => {
    const source = [
      "import { join } from 'node:path';",
      "import {\n  a,\n  type B,\n} from './a.ts';",
      "import type { C } from '../c.ts';",
      "import './d.ts';",
      "export const text = 'not from ./e.ts';",
      "export * from './f.ts';",
    ].join('\n');
    expect(importsIn(source)).to.deep.equal([
      { path: './a.ts', isTypeOnly: false },
      { path: '../c.ts', isTypeOnly: true },
      { path: './d.ts', isTypeOnly: false },
      { path: './f.ts', isTypeOnly: false },
    ]);
  });

  it('finds the files of a cycle, but not those that only lead to it', () => {
    const graph = new Map(Object.entries({ main: ['a', 'b'], a: ['b'], b: ['c', 'util'], c: ['a'] }));
    expect(Object.fromEntries(cyclesIn(graph))).to.deep.equal({
      a: 'a -> b -> c -> a',
      b: 'b -> c -> a -> b',
      c: 'c -> a -> b -> c',
    });
  });
});
