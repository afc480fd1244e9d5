import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { PositionEncoding, Workspace, type Diagnostic } from '@astral-sh/ruff-wasm-nodejs';
import { loadPrism } from '@ruby/prism';
import { expect } from 'chai';
import { sourceFiles } from '../import-graph.ts';

const read = (file: string): string => readFileSync(join(import.meta.dirname, '..', '..', file), 'utf8');

describe('the Ruby of Vagrantfiles', () => {
  let parse: Awaited<ReturnType<typeof loadPrism>>;
  before(async () => {
    parse = await loadPrism();
  });

  /** Returns what `ruby -wc` would print. */
  function findings(source: string): string[] {
    const { errors, warnings } = parse(Buffer.from(source));
    return [...errors, ...warnings].map(({ message }) => message);
  }

  for (const file of sourceFiles(['lab/**/*.rb', 'test/golden/**/*.rb']))
    it(`has no error and no warning: ${file}`, () => {
      expect(findings(read(file))).to.deep.equal([]);
    });

  it('would not pass with a mistake', () => {
    expect(findings('def a\n  b = 1\n  2\nend\n')).to.deep.equal(['assigned but unused variable - b']);
    expect(findings('if true\n')).to.not.deep.equal([]);
  });
});

describe('the Python of the audit', () => {
  // Each program is common.py and one more file, so it has imports in its middle (E402) that it may not need (F401).
  const lint = { select: ['E4', 'E7', 'E9', 'F'], ignore: ['E402', 'F401'] };
  const common = read('lab/own-cluster/tools/common.py');

  function findings(source: string): string[] {
    using ruff = new Workspace({ 'target-version': 'py311', lint }, PositionEncoding.Utf16);
    return (ruff.check(`${common}${source}`) as Diagnostic[]).map(({ message }) => message);
  }

  for (const file of sourceFiles(['lab/**/*.py']).filter((each) => basename(each) !== 'common.py'))
    it(`passes Ruff: ${file}`, () => {
      expect(findings(read(file))).to.deep.equal([]);
    });

  it('would not pass with a mistake', () => {
    expect(findings('answer(reqeust)\n')).to.deep.equal(['Undefined name `reqeust`']);
  });
});
