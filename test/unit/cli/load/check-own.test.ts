import { copyFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect } from 'chai';
import { scenarios } from '../../../../lab/cli/registry/scenarios.ts';
import { unknownStageMembers } from '../../../../lab/cli/load/check-own.ts';
import type { Scenario } from '../../../../lab/scenario.ts';
import { inFolder, runLab } from '../run-lab.ts';

const example = fileURLToPath(new URL('../../../fixtures/own-scenarios/standby-reset.ts', import.meta.url));

describe('lab scenario --check', function () {
  this.timeout(60_000);

  it('accepts a good file in any folder, and starts nothing', async () => {
    for (const settings of [undefined, '{}', '{ "type": "module" }', '{ "type": "commonjs" }'])
      await inFolder(async (folder) => {
        if (settings !== undefined) await writeFile(join(folder, 'package.json'), settings);
        await copyFile(example, join(folder, 'mine.ts'));
        const { code, stdout, stderr } = await runLab(folder, ['scenario', 'mine.ts', '--check']);
        expect(stderr).to.equal('');
        expect(stdout).to.equal('mine.ts: scenario standby-reset is valid (The standby is reset)\n');
        expect(code).to.equal(0);
      });
  });

  it('refuses a misspelt word of the stage', () =>
    inFolder(async (folder) => {
      await copyFile(example, join(folder, 'good.ts'));
      await writeFile(
        join(folder, 'mine.ts'),
        `import { scenario as good } from './good.ts';
export const scenario = { ...good, name: 'mine', async run({ basline, active }) { await basline(await active()); } };`,
      );
      const { code, stderr } = await runLab(folder, ['scenario', './mine.ts', '--check']);
      expect(stderr).to.include("run: a stage has no 'basline'; did you mean baseline?");
      expect(code).to.equal(64);
    }));

  for (const [words, message] of [
    ['scenario hard-halt --stack heartbeat-sarge --set nonsense=on', /setting 'nonsense'/],
    ['scenario hard-halt --stack heartbeat-sarge --set deadtime=soon', /deadtime/],
    ['scenario hard-halt --stack heartbeat-sarge --edition future', /unknown edition 'future'/],
    ['scenario hard-halt --stack heartbeat-sarge --load heavy', /load/],
    ['scenario hard-halt --stack heartbeat-sarge --max-stall long', /--max-stall/],
    ['scenario hard-halt --stack heartbeat-sarge --seed any', /--seed/],
    ['scenario hard-halt --set nonsense=on', /no stack given/],
    ['up heartbeat-sarge --set nonsense=on', /setting 'nonsense'/],
  ] as const)
    it(`refuses what a run would refuse: ${words}`, () =>
      inFolder(async (folder) => {
        const { code, stderr } = await runLab(folder, [...words.split(' '), '--check']);
        expect(stderr).to.match(message);
        expect(code).to.equal(64);
      }));

  it('accepts a scenario that applies only with the given settings', () =>
    inFolder(async (folder) => {
      const words = ['scenario', 'fence-device-fails', '--stack', 'pacemaker-centos7', '--check'];
      expect((await runLab(folder, words)).code).to.equal(64);
      expect((await runLab(folder, [...words, '--set', 'fencing=host'])).code).to.equal(0);
    }));

  it('refuses a scenario that does not apply to the stack', () =>
    inFolder(async (folder) => {
      const { code, stderr } = await runLab(folder, [
        'scenario',
        'hang-corosync',
        '--check',
        '--stack',
        'heartbeat-sarge',
      ]);
      expect(stderr).to.include('does not apply to heartbeat-sarge');
      expect(code).to.equal(64);
    }));
});

describe('the words of a stage', () => {
  const wordsIn = (run: unknown): string[] =>
    unknownStageMembers({ run: run as Scenario['run'] }).map((each) => /'(.+?)'/.exec(each)?.[1] ?? '');

  it('are all known in the built-in scenarios', () => {
    for (const scenario of scenarios) expect(unknownStageMembers(scenario), scenario.name).to.deep.equal([]);
  });

  it('are found however the function is written', () => {
    const object: Readonly<Record<string, unknown>> = {
      async run({ a, heal, b: c }: Record<string, unknown>) {
        await Promise.resolve([a, heal, c]);
      },
      async whole(stage: { heal: 1; x: 1 }) {
        await Promise.resolve([stage.heal, stage.x]);
      },
    };
    expect(wordsIn(object['run'])).to.deep.equal(['a', 'b']);
    expect(wordsIn(object['whole'])).to.deep.equal(['x']);
    expect(wordsIn(({ a = 1 }) => a as unknown)).to.deep.equal(['a']);
    expect(wordsIn((stage: { y: 1 }) => stage.y)).to.deep.equal(['y']);
    expect(wordsIn(() => undefined)).to.deep.equal([]);
  });
});
