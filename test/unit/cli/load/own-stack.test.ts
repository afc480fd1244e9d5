import type { CliContext } from '../../../../lab/cli/program.ts';
import { chmod, copyFile, writeFile } from 'node:fs/promises';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { stacks } from '../../../../lab/cli/registry/stacks.ts';
import { loadStack, stackFrom } from '../../../../lab/cli/load/own-stack.ts';
import { UsageError } from '../../../../lab/util/errors.ts';
import { failureOf } from '../../../fakes/failure.ts';
import { inFolder, runLab } from '../run-lab.ts';

const example = fileURLToPath(new URL('../../../fixtures/own-scenarios/fenced-stack.ts', import.meta.url));

const variant = (changes: string): string => `
import { pacemakerCentos7, variantOf } from 'failover-lab';
const whole = variantOf(pacemakerCentos7, { name: 'mine', title: 'Mine', settings: {} });
export const stack = { ...whole, ${changes} };
`;

const faulty: [string, string, RegExp][] = [
  ['a scenario', 'export const scenario = {};\n', /does not export 'stack'; it exports scenario/],
  [
    'the name of a built-in stack',
    variant("name: 'heartbeat-sarge'"),
    /a built-in stack called heartbeat-sarge/,
  ],
  ['a missing method', variant('health: undefined'), /\n {2}health: expected a function/],
  ['a typing error', variant('helth: () => []'), /unknown key 'helth'; did you mean health/],
  [
    'a setting without schema',
    variant("settings: [{ name: 'a', description: 'A', defaults: { current: 1 } }]"),
    /settings\[0\]\.schema: expected a zod schema/,
  ],
  [
    'a method that throws',
    variant("\n  plan: () => {\n    throw new Error('no plan');\n  }"),
    /the stack mine is not valid:\n {2}plan\(\): no plan \(.*line 6\)/,
  ],
  [
    'a step on an unknown node',
    variant(
      "plan: () => ({ sections: [{ steps: [{ kind: 'run', title: 'Do it', nodes: ['nfs9'], commands: [] }] }] })",
    ),
    /step 'Do it' runs on nfs9, which is not in topology\(\)/,
  ],
  [
    'a client that should serve',
    variant("preferredActive: () => 'sv01'"),
    /sv01 is not one of the servers nfs01, nfs02/,
  ],
  [
    'an impossible value',
    `import { pacemakerCentos7, variantOf } from 'failover-lab';
export const stack = variantOf(pacemakerCentos7, { name: 'mine', title: 'Mine', settings: { tokn: 1 } });`,
    /line 2: pacemaker-centos7 has no setting 'tokn'/,
  ],
];

describe('a stack of the user’s own', function () {
  // The first import of the package loads all of it.
  this.timeout(60_000);

  it('stands in docs/guides/extending.md as it is tested here', () => {
    const page = readFileSync(new URL('../../../../docs/guides/extending.md', import.meta.url), 'utf8');
    expect(page).to.include(`\`\`\`ts\n${readFileSync(example, 'utf8')}\`\`\`\n`);
  });

  it('can be a variant of every built-in stack', () =>
    inFolder(async (folder) => {
      const names = [
        'pacemakerNfs',
        'heartbeatSarge',
        'pacemakerCentos7',
        'heartbeatEtchApache',
        'heartbeatEtchIscsi',
        'heartbeatLennyVm',
      ];
      expect(names).to.have.length(stacks.length);
      for (const name of names) {
        const file = join(folder, `${name}.ts`);
        await writeFile(
          file,
          `import { ${name}, variantOf } from 'failover-lab';
           export const stack = variantOf(${name}, { name: 'mine', title: 'Mine', settings: {} });`,
        );
        expect((await loadStack(file)).name).to.equal('mine');
      }
    }));

  for (const [what, text, says] of faulty)
    it(`is refused with what is wrong: ${what}`, () =>
      inFolder(async (folder) => {
        const file = join(folder, 'mine.ts');
        await writeFile(file, text);
        const error = await failureOf(loadStack(file));
        expect(error).to.be.instanceOf(UsageError);
        expect(error.message).to.match(says, error.message);
        expect(error.message).to.include(file);
      }));

  it('works wherever a stack is named', () =>
    inFolder(async (folder) => {
      await copyFile(example, join(folder, 'mine.ts'));
      for (const [line, prints] of [
        ['plan ./mine.ts --json', /"stack": "pacemaker-fenced"/],
        ['plan mine.ts --format sh', /stonith/],
        ['list settings ./mine.ts --json', /"current": "resource-and-stonith"/],
        ['list settings --stack ./mine.ts', /resource-and-stonith/],
        ['list runs --stack ./mine.ts', /no runs/],
        [
          'vagrantfile ./mine.ts --provider libvirt --set fencing=none --set drbd.fencing=dont-care',
          /pacemaker-fenced/,
        ],
        [
          'sweep hard-halt --stack ./mine.ts --set token=1000,2000 --dry-run --provider qemu',
          /2 combinations/,
        ],
        [
          'nightly --list --stacks ./mine.ts --scenarios hard-halt --provider qemu',
          /pacemaker-fenced\/hard-halt/,
        ],
        ['up ./mine.ts --check', /mine\.ts: stack pacemaker-fenced is valid/],
        ['up --stack ./mine.ts --check', /mine\.ts: stack pacemaker-fenced is valid/],
        [
          'scenario hard-halt --stack ./mine.ts --check',
          /stack pacemaker-fenced is valid[^]*hard-halt is valid/,
        ],
      ] as const) {
        const { code, stdout, stderr } = await runLab(folder, line.split(' '));
        expect(stderr, line).not.to.include('error:');
        expect(stdout, line).to.match(prints);
        expect(code, line).to.equal(0);
      }
    }));

  it('can be named in lab.yaml and nightly.yaml, with settings', () =>
    inFolder(async (folder) => {
      await copyFile(example, join(folder, 'mine.ts'));
      await writeFile(join(folder, 'lab.yaml'), 'stack: ./mine.ts\nsettings:\n  token: 2345\n');
      await writeFile(
        join(folder, 'nightly.yaml'),
        'stacks:\n  - stack: ./mine.ts\n    label: quick\n    settings:\n      token: 1000\nscenarios: [hard-halt]\n',
      );
      expect((await runLab(folder, ['plan'])).stdout).to.include('2345');
      expect((await runLab(folder, ['list', 'settings'])).stdout).to.include('resource-and-stonith');
      const { stdout } = await runLab(folder, ['nightly', '--list', '--provider', 'qemu']);
      expect(stdout).to.include('pacemaker-fenced+quick/hard-halt');
    }));

  it('is named by its file in hints, which work as they are', () =>
    inFolder(async (folder) => {
      const file = join(folder, 'my stack.ts');
      await copyFile(example, file);
      const { stderr } = await runLab(folder, ['plan', './my stack.ts', '--set', 'token=soon']);
      expect(stderr).to.include(`'lab list settings --stack '${file}'' describes all settings`);
      expect((await runLab(folder, ['list', 'settings', '--stack', file])).code).to.equal(0);
    }));

  it('is not loaded if another user could have named it', () =>
    inFolder(async (folder) => {
      await writeFile(join(folder, 'mine.ts'), "throw new Error('loaded');\n");
      await writeFile(join(folder, 'lab.yaml'), 'stack: ./mine.ts\n');
      expect((await runLab(folder, ['plan'])).stderr).to.include('loaded');
      await chmod(join(folder, 'lab.yaml'), 0o666);
      const { code, stderr } = await runLab(folder, ['plan']);
      expect(stderr).to.match(/lab\.yaml can be changed by every user, so lab refuses to load .*mine\.ts/);
      expect(code).to.equal(64);
      expect((await runLab(folder, ['plan', './mine.ts'])).stderr).to.include('loaded');
    }));

  it('has another plan hash when its plan changes, so that its cluster is built again', () =>
    inFolder(async (folder) => {
      const file = join(folder, 'mine.ts');
      const hashOf = async (settings: string): Promise<string | undefined> => {
        await writeFile(
          file,
          `import { pacemakerCentos7, variantOf } from 'failover-lab';
           export const stack = variantOf(pacemakerCentos7, { name: 'mine', title: 'Mine', settings: ${settings} });`,
        );
        return (await stackFrom('./mine.ts', { cwd: folder } as CliContext)).ownStack?.plan;
      };
      const first = await hashOf('{}');
      expect(await hashOf('{}')).to.equal(first);
      expect(await hashOf('{ token: 2000 }')).not.to.equal(first);
    }));
});
