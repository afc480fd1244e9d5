import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { selectScenarios, loadScenario, scenarioFrom } from '../../../../lab/cli/load/own-scenario.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { fakeStage } from '../../../fakes/stage.ts';
import { inFolder, runLab } from '../run-lab.ts';

const example = fileURLToPath(new URL('../../../fixtures/own-scenarios/standby-reset.ts', import.meta.url));
const whole = {
  name: "'mine'",
  title: "'What happens'",
  question: "'What is asked?'",
  needs: "['power']",
  run: 'async () => undefined',
  checks: "[{ name: 'c', judge: () => ({ verdict: 'pass', message: '' }) }]",
};

function source(changes: Partial<Record<string, string | undefined>> = {}): string {
  const fields = Object.entries<string | undefined>({ ...whole, ...changes });
  const lines = fields.flatMap(([name, value]) => (value === undefined ? [] : [`  ${name}: ${value},`]));
  return `export const scenario = {\n${lines.join('\n')}\n};\n`;
}

const faulty: [string, string, RegExp][] = [
  ['a file that exports nothing', 'export {};\n', /does not export 'scenario'; it exports nothing/],
  ['a default export', 'export default {};\n', /does not export 'scenario'; it exports default/],
  ['no object', 'export const scenario = 3;\n', /not a valid scenario/],
  ['no run', source({ run: undefined }), /run: expected a function: it performs the steps of the scenario/],
  ['no question', source({ question: undefined }), /question: /],
  [
    'a need that nothing has',
    source({ needs: "['powr']" }),
    /needs\[0\]: unknown value 'powr'; did you mean power/,
  ],
  ['no check', source({ checks: '[]' }), /checks: without a check every run is unknown/],
  [
    'a check that cannot judge',
    source({ checks: "[{ name: 'c' }]" }),
    /checks\[0\]\.judge: expected a function/,
  ],
  ['a name for no folder', source({ name: "'../x'" }), /name: lower-case letters/],
  ['a name that is taken', source({ name: "'hard-halt'" }), /there is a built-in scenario called hard-halt/],
  ['a word that is not known', source({ chekcs: '[]' }), /unknown key 'chekcs'; did you mean checks/],
  ['what is no program', 'export const scenario = {;\n', /^cannot load .*, line 1: /],
];

describe('the arguments of lab scenario', () => {
  const asked = async (...words: string[]) => {
    const { named, matched, stack } = await selectScenarios(words, '/');
    return { named: named.map(({ name }) => name), matched: matched.map(({ name }) => name), stack };
  };

  it('are names, patterns and a stack, in any order', async () => {
    expect(await asked('link-flap', 'heartbeat-sarge', '*-heartbeat')).to.deep.equal({
      named: ['link-flap'],
      matched: ['kill-heartbeat', 'hang-heartbeat'],
      stack: 'heartbeat-sarge',
    });
    expect(await asked('hard-halt')).to.deep.equal({ named: ['hard-halt'], matched: [], stack: undefined });
  });
});

describe('a scenario of the user’s own', function () {
  // The first import of the package loads all of it.
  this.timeout(60_000);

  it('is loaded from its file, whole', async () => {
    const scenario = await scenarioFrom(example, '/');
    expect(scenario.name).to.equal('standby-reset');
    const { stage, calls } = fakeStage();
    await scenario.run(stage);
    expect(calls).to.include('inject reset nfs01').and.include('heal reset nfs01');
  });

  it('lets DRBD end the outage in the example, and claims no shortest stall', async () => {
    const scenario = await scenarioFrom(example, '/');
    const { stage, calls } = fakeStage();
    await scenario.run(stage);
    const window = calls.find((call) => call.startsWith('window boot'));
    expect(window).to.contain('minOutageMs=0').and.contain('outageEnds=replication-lost');
  });

  it('is meant by a path alone: a bare word is a name', async () => {
    expect((await scenarioFrom('hard-halt', '/')).name).to.equal('hard-halt');
    expect((await failureOf(scenarioFrom('mine', '/'))).message).to.equal("unknown scenario 'mine'");
    expect((await failureOf(scenarioFrom('./mine.ts', '/nowhere'))).message).to.equal(
      'there is no file /nowhere/mine.ts',
    );
  });

  for (const [i, [what, text, says]] of faulty.entries())
    it(`is refused with what is wrong: ${what}`, () =>
      inFolder(async (folder) => {
        const file = join(folder, `mine-${i}.ts`);
        await writeFile(join(folder, 'package.json'), '{ "type": "module" }');
        await writeFile(file, text);
        const error = await failureOf(loadScenario(file));
        expect(error).to.be.instanceOf(UsageError);
        expect(error.message).to.match(says);
        expect(error.message).to.include(file);
      }));

  it('ends the command with 64 when it is not one, before anything is looked at', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, 'x'));
      await writeFile(join(folder, 'x', 'mine.mjs'), source({ run: undefined }));
      const { code, stderr } = await runLab(folder, [
        'scenario',
        './x/mine.mjs',
        '--stack',
        'heartbeat-sarge',
      ]);
      expect(stderr).to.match(
        /not a valid scenario:\n {2}run: expected a function[^]*\nhint: docs\/guides\/extending\.md/,
      );
      expect(code).to.equal(64);
    }));

  it('is refused on a cluster on which it makes no sense, with those on which it does', () =>
    inFolder(async (folder) => {
      const unsuited = "({ stack }) => (stack.name === 'heartbeat-sarge' ? 'it has no disk' : undefined)";
      await writeFile(join(folder, 'mine.mjs'), source({ unsuited }));
      const { code, stderr } = await runLab(folder, ['scenario', './mine.mjs', '--stack', 'heartbeat-sarge']);
      expect(stderr).to.match(
        /^error: mine does not apply to heartbeat-sarge: it has no disk\nhint: use it with --stack \S+/,
      );
      expect(code).to.equal(64);
    }));

  it('stands in docs/guides/extending.md as it is tested here', () => {
    const page = readFileSync(new URL('../../../../docs/guides/extending.md', import.meta.url), 'utf8');
    const shown = /```ts\n(import [^]*?)```/.exec(page)?.[1];
    expect(shown).to.equal(readFileSync(example, 'utf8'));
  });
});
