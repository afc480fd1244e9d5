import { expect } from 'chai';
import { ESLint } from 'eslint';
import tseslint from 'typescript-eslint';

const { mayImport } = (await import(new URL('../../eslint.config.js', import.meta.url).href)) as {
  mayImport: Readonly<Record<string, string>>;
};

/** The real configuration; the sources do not exist, so rules that need types are left out. */
const eslint = new ESLint({
  overrideConfig: [{ files: ['**/*.ts'], ...tseslint.configs.disableTypeChecked }],
});

async function lint(file: string, source: string): Promise<string[]> {
  const [result] = await eslint.lintText(source, { filePath: file });
  return (result?.messages ?? [])
    .filter((message) => message.severity === 2)
    .map((message) => `${message.ruleId ?? 'parser'}: ${message.message}`);
}

const importing = (path: string): string => `import { x } from '${path}';\nexport const y = x;\n`;
const places = Object.keys(mayImport);
const fileIn = (place: string): string => (place.endsWith('.ts') ? place : `${place}/some-file.ts`);
const pathTo = (from: string, to: string): string =>
  `${'../'.repeat(fileIn(from).split('/').length - 1) || './'}${fileIn(to)}`;

describe('the rules of the house', () => {
  /** Lints a file that imports from every place, and returns the places that it may not import from. */
  async function refused(from: string): Promise<string[]> {
    const targets = [...places, 'lab/cli', 'test', 'bench'].filter((to) => to !== from);
    const imports = targets.map((to, n) => `import { x${n} } from '${pathTo(from, to)}';`);
    const source = `${imports.join('\n')}\nexport const all = [${targets.map((_, n) => `x${n}`).join(', ')}];\n`;
    const [result] = await eslint.lintText(source, { filePath: fileIn(from) });
    const lines = (result?.messages ?? []).filter(({ severity }) => severity === 2).map(({ line }) => line);
    return [...new Set(lines)].map((line) => targets[line - 1] ?? `line ${line}`);
  }

  for (const [from, allowed] of Object.entries(mayImport))
    it(`let ${from} import ${allowed === '' ? 'nothing else' : allowed}`, async () => {
      expect(await refused(from)).to.have.members(
        [...places, 'lab/cli', 'test', 'bench'].filter(
          (to) => to !== from && !allowed.split(' ').includes(to),
        ),
      );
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

  it('let the command line import everything but tests and bench', async () => {
    expect(await refused('lab/cli')).to.have.members(['test', 'bench']);
  });

  const violations: [file: string, source: string, rule: string, says: string][] = [
    ['lab/new-file.ts', importing('./util/time/wait.ts'), 'house/folders', 'may not import lab/util'],
    ['lab/machines/clock.ts', importing('ssh2'), 'no-restricted-imports', 'only lab/machines/ssh.ts'],
    ['lab/cli/main.ts', importing('ssh2'), 'no-restricted-imports', 'only lab/machines/ssh.ts'],
    ['lab/faults/halt.ts', importing('node:process'), 'no-restricted-imports', 'use the global process'],
    [
      'lab/faults/halt.ts',
      "export const load = () => import('./x.ts');\n",
      'no-restricted-syntax',
      'slips past',
    ],
    ['lab/results/record.ts', "export * from './stall.ts';\n", 'no-restricted-syntax', 'no barrels'],
    ['lab/results/record.ts', "export { x } from './stall.ts';\n", 'no-restricted-syntax', 'no barrels'],
    ['lab/results/record.ts', 'export default 1;\n', 'no-restricted-syntax', 'by its name'],
    ['lab/results/record.ts', "console.log('hello');\n", 'no-console', 'console'],
    ['lab/results/record.ts', '/* eslint-disable no-console */\nconsole.log(1);\n', 'no-console', 'console'],
    ['reports/run/html.ts', "process.stdout.write('x');\n", 'no-restricted-properties', 'only lab/cli'],
    ['lab/run/cluster/life-cycle.ts', 'process.exitCode = 1;\n', 'no-restricted-properties', 'only lab/cli'],
  ];
  for (const [file, source, rule, says] of violations)
    it(`condemn ${JSON.stringify(source.split('\n')[0])} in ${file}`, async () => {
      const complaints = await lint(file, source);
      expect(complaints.filter((each) => each.startsWith(rule) && each.includes(says))).to.have.length(
        1,
        complaints.join('\n'),
      );
    });

  const permitted: [file: string, source: string][] = [
    ['lab/machines/ssh.ts', importing('ssh2')],
    ['lab/cli/main.ts', "process.exitCode = 1;\nconsole.log('hello');\n"],
    ['lab/machines/fabric/main.ts', 'export const [, , folder] = process.argv;\n'],
    ['bench/main.ts', `${importing('../lab/machines/fabric/start.ts')}console.log('hello');\n`],
  ];
  for (const [file, source] of permitted)
    it(`permit ${JSON.stringify(source.split('\n')[0])} in ${file}`, async () => {
      expect(await lint(file, source)).to.deep.equal([]);
    });
});
