import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect } from 'chai';
import { fingerprintsOf } from '../check/inputs.ts';
import { mochaProgram } from '../portable-tests.ts';

const files: Record<string, string> = {
  'package-lock.json': '{}',
  'docs/page.md': 'Run `lab down`.',
  'examples/one/crm.txt': '',
  'bin/lab.js': '',
  'lab/cli/main.ts': "import { knownCommands } from './load-commands.ts';",
  'lab/cli/load-commands.ts': 'const file = new URL(`commands/${name}${extension}`, import.meta.url);',
  'lab/cli/commands/down.ts': '',
  'lab/cli/commands/ssh.ts': '',
  'lab/cli/commands/up.ts': "await import('../../run/writer.ts');",
  'lab/run/writer.ts': "import type { A } from './types.ts';\nread(new URL(name, import.meta.url));",
  'lab/run/writer.pl': '',
  'lab/run/types.ts': '',
  'test/fixtures/gallery/run.json': '',
  'test/unit/writer.test.ts': "import { write } from '../../lab/run/writer.ts';",
  'test/unit/process.test.ts':
    "run(join(import.meta.dirname, '..', '../bin/lab.js'), '--json up'); // not down",
  'test/unit/help.test.ts': "import { knownCommands } from '../../lab/cli/load-commands.ts';",
  'test/unit/gallery.test.ts': 'read(new URL(`../fixtures/gallery/${name}.json`, import.meta.url));',
  'test/unit/pages.test.ts':
    "import { main } from '../../lab/cli/main.ts';\nread('docs/page.md');\nread(`examples/${name}`);",
  'test/unit/house.test.ts': "const root = new URL('../..', import.meta.url);",
};
const tests = Object.keys(files).filter((file) => file.endsWith('.test.ts'));

function affectedBy(changed: string): string[] {
  const fingerprints = (texts: typeof files) =>
    fingerprintsOf(tests, new Map(Object.entries(texts).map(([file, text]) => [file, Buffer.from(text)])));
  const before = fingerprints(files);
  const after = fingerprints({ ...files, [changed]: `${files[changed] ?? ''}\n` });
  return tests
    .filter((test) => before.get(test) !== after.get(test))
    .map((test) => basename(test, '.test.ts'));
}

describe('the tests that npm run check repeats', () => {
  const cases: [changed: string, affected: string[]][] = [
    ['lab/run/writer.ts', ['writer', 'process', 'help', 'house']],
    ['lab/run/writer.pl', ['writer', 'process', 'help', 'house']],
    ['lab/run/types.ts', ['house']],
    ['lab/cli/commands/up.ts', ['process', 'help', 'house']],
    ['lab/cli/commands/down.ts', ['help', 'pages', 'house']],
    ['lab/cli/commands/ssh.ts', ['help', 'house']],
    ['lab/cli/commands/new.ts', ['help', 'house']],
    ['test/fixtures/gallery/new.json', ['gallery', 'house']],
    ['docs/page.md', ['pages', 'house']],
    ['examples/one/crm.txt', ['pages', 'house']],
    ['test/unit/writer.test.ts', ['writer', 'house']],
    ['package-lock.json', ['writer', 'process', 'help', 'gallery', 'pages', 'house']],
  ];
  for (const [changed, affected] of cases)
    it(`are ${affected.join(', ')} after a change of ${changed}`, () => {
      expect(affectedBy(changed)).to.deep.equal(affected);
    });

  it('include a file with a failed test, a failed hook, or an error at its start', () => {
    const folder = mkdtempSync(join(tmpdir(), 'lab-check-'));
    const sources = {
      'good.js': "it('a', () => {});",
      'test.js': "it('a', () => {}); it('b', () => { throw new Error('b'); });",
      'hook.js': "describe('c', () => { it('a', () => {}); after(() => { throw new Error('c'); }); });",
      'start.js': "throw new Error('d');",
    };
    for (const [name, text] of Object.entries(sources)) writeFileSync(join(folder, name), text);
    const reporter = join(import.meta.dirname, '../check/passed-files.ts');
    const passedOf = (...names: string[]) => {
      const options = ['--parallel', '--jobs=2', '--reporter', reporter, '-O', 'output=passed.json'];
      spawnSync(process.execPath, [mochaProgram, ...options, ...names], { cwd: folder, timeout: 60_000 });
      return (JSON.parse(readFileSync(join(folder, 'passed.json'), 'utf8')) as string[]).map((file) =>
        basename(file),
      );
    };
    expect(passedOf('good.js', 'test.js')).to.deep.equal(['good.js']);
    expect(passedOf('good.js', 'hook.js')).to.deep.equal(['good.js']);
    expect(passedOf('good.js', 'start.js')).to.not.include('start.js');
  }).timeout(200_000);
});
