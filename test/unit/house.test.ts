import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect } from 'chai';
import { sourceFiles } from '../import-graph.ts';
import { brokenImportRules, mayImport } from './import-rules.ts';

const root = join(import.meta.dirname, '..', '..');
const importing = (path: string): string => `import { x } from '${path}';\nexport const y = x;\n`;
const sources = sourceFiles(['*.ts', '{bench,lab,provisioners,reports,scenarios,test}/**/*.ts']).map(
  (file) => ({ file, source: readFileSync(join(root, file), 'utf8') }),
);

describe('the rules about imports', () => {
  it('hold in every source file', () => {
    expect(sources.map(({ file }) => file)).to.include.members(['index.ts', 'lab/cli/main.ts']);
    expect(sources.flatMap(({ file, source }) => brokenImportRules(file, source))).to.deep.equal([]);
  });

  it('let the folders of lab/ import in one direction', () => {
    const order = 'campaigns run own-cluster faults checks providers stack machines results util'.split(' ');
    const rankOf = (place: string) => order.indexOf(place.split('/')[1] ?? '');
    const upwards = Object.entries(mayImport).flatMap(([from, allowed]) =>
      allowed
        .split(' ')
        .flatMap((to) => (rankOf(to) >= 0 && rankOf(to) < rankOf(from) ? `${from} ${to}` : [])),
    );
    expect(upwards).to.deep.equal([]);
  });

  const violations: [file: string, source: string, says: string][] = [
    ['lab/util/wait.ts', importing('../results/record.ts'), 'may not import lab/results/record.ts'],
    ['lab/util/wait.ts', "import type { X } from '../stack.ts';\n", 'may not import lab/stack.ts'],
    ['lab/real-cluster/conclude.ts', importing('../faults/halt.ts'), 'may not import lab/faults/halt.ts'],
    ['lab/run/writers/writer.ts', importing('../run-once.ts'), 'may not import lab/run/run-once.ts'],
    ['lab/new-file.ts', importing('./util/time/wait.ts'), 'may not import lab/util/time/wait.ts'],
    ['lab/own-cluster/formats/nfs/read.ts', importing('../../input/collect.ts'), 'see layers'],
    ['lab/own-cluster/model/cib.ts', importing('../formats/cib/read.ts'), 'see layers'],
    ['lab/own-cluster/patch/needs.ts', importing('../../../provisioners/twin/stack.ts'), 'see mayImport'],
    ['provisioners/twin/pacemaker/cib.ts', importing('../design.ts'), 'see layers'],
    ['provisioners/twin/layout/layout.ts', importing('../services/nfs.ts'), 'see layers'],
    ['lab/cli/main.ts', importing('../../test/golden.ts'), 'may not import test/golden.ts'],
    ['lab/faults/halt.ts', "export const load = () => import('./x.ts');\n", 'calls import()'],
    ['lab/results/record.ts', "export * from './stall.ts';\n", 'is a barrel'],
    ['lab/results/record.ts', "export {\n  x,\n} from './stall.ts';\n", 'is a barrel'],
  ];
  for (const [file, source, says] of violations)
    it(`refuse ${JSON.stringify(source)} in ${file}`, () => {
      expect(brokenImportRules(file, source)).to.have.length(1);
      expect(brokenImportRules(file, source)[0]).to.include(says);
    });

  it('let the command line import every part, also when it needs it', () => {
    const source = `${importing('../../reports/run/terminal.ts')}await import('./x.ts');\n`;
    expect(brokenImportRules('lab/cli/main.ts', source)).to.deep.equal([]);
  });
});

describe('lint', () => {
  /** Each file has one mistake, or none if no rule is given. */
  const cases: [file: string, source: string, rule?: string][] = [
    ['lab/machines/clock.ts', "import 'ssh2';\n", 'no-restricted-imports'],
    ['lab/cli/program.ts', "import 'ssh2';\n", 'no-restricted-imports'],
    ['lab/faults/halt.ts', "import 'node:process';\n", 'no-restricted-imports'],
    ['lab/results/default.ts', 'export default 1;\n', 'no-default-export'],
    ['lab/results/print.ts', "console.log('hello');\n", 'no-console'],
    ['reports/run/html.ts', "process.stdout.write('x');\n", 'no-restricted-properties'],
    ['lab/run/exit.ts', 'process.exitCode = 1;\n', 'no-restricted-properties'],
    ['lab/run/floating.ts', 'Promise.resolve(1);\n', 'no-floating-promises'],
    ['test/unit/floating.test.ts', 'Promise.resolve(1);\n', 'no-floating-promises'],
    ['lab/run/long.ts', 'Math.random();\n'.repeat(301), 'max-lines'],
    ['bin/loose.js', 'export const isOne = (n) => n == 1;\n', 'eqeqeq'],
    ['reports/run/page.js', 'documnet.title = document.URL;\n', 'no-undef'],
    ['lab/machines/ssh.ts', "import 'ssh2';\n"],
    ['lab/cli/main.ts', "process.exitCode = 1;\nconsole.log('hello');\n"],
    ['lab/machines/fabric/main.ts', 'export const [, , folder] = process.argv;\n'],
    ['bench/main.ts', "console.log('hello');\n"],
  ];
  let found: { filename: string; code: string }[];

  before(function () {
    this.timeout(100_000);
    const folder = mkdtempSync(join(tmpdir(), 'lab-lint-'));
    for (const [file, source] of cases) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      writeFileSync(join(folder, file), source);
    }
    cpSync(join(root, '.oxlintrc.jsonc'), join(folder, '.oxlintrc.jsonc'));
    const compilerOptions = { strict: true, types: ['node'], typeRoots: [join(root, 'node_modules/@types')] };
    writeFileSync(join(folder, 'tsconfig.json'), JSON.stringify({ compilerOptions }));
    const { stdout } = spawnSync(
      process.execPath,
      [join(root, 'node_modules/oxlint/bin/oxlint'), '-f', 'json'],
      {
        cwd: folder,
        env: { ...process.env, OXLINT_TSGOLINT_PATH: join(root, 'node_modules/.bin/tsgolint') },
        encoding: 'utf8',
        timeout: 90_000,
      },
    );
    found = (JSON.parse(stdout) as { diagnostics: typeof found }).diagnostics;
  });

  for (const [file, source, rule] of cases)
    it(`${rule === undefined ? 'permits' : 'refuses'} ${JSON.stringify(source.split('\n')[0])} in ${file}`, () => {
      const rules = found
        .filter(({ filename }) => filename === file)
        .map(({ code }) => /\((.*)\)/.exec(code)?.[1]);
      expect(rules).to.deep.equal(rule === undefined ? [] : [rule]);
    });

  it('is turned off by no comment', () => {
    const directive = /(?:\/\/|\/\*)\s*(?:es|ox)lint-disable/;
    expect(directive.test(['// oxlint', 'disable-line'].join('-'))).to.equal(true);
    expect(sources.filter(({ source }) => directive.test(source)).map(({ file }) => file)).to.deep.equal([]);
  });
});
