import { expect } from 'chai';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { keepSharded, keepWhole, nightOf } from '../../../fixtures/night-folders.ts';
import { inFolder, runLab } from '../run-lab.ts';

const runs = ['a', 'b'].flatMap((stack) =>
  [20, 20.25].map((stallSeconds) => ({ stack, scenario: 'hard-halt', stallSeconds })),
);

describe('lab report merge and lab report --night', () => {
  it('make one night of its shards, and draw it again', () =>
    inFolder(async (folder) => {
      const shards = ['shards/1', 'shards/2'];
      await keepSharded(
        shards.map((name) => join(folder, name)),
        nightOf(runs),
        (cell) => (cell.startsWith('a') ? 1 : 2),
      );
      const merged = await runLab(folder, [
        'report',
        'merge',
        ...shards,
        '--out',
        'all',
        '--reports',
        'night',
      ]);
      expect([merged.code, merged.stderr]).to.deep.equal([0, '']);
      expect(merged.stdout).to.match(/^all: 4 runs copied, 0 already there\n/);
      expect(readFileSync(join(folder, 'night', 'junit.xml'), 'utf8')).to.contain('<testsuite');
      writeFileSync(join(folder, 'night', 'night.md'), '# My notes\n');
      const redrawn = await runLab(folder, ['report', '--night', '--out', 'all', '--reports', 'night']);
      expect(redrawn.code).to.equal(0);
      expect(redrawn.stderr).to.match(
        /^note: night\.md of .*night\/night\.md was not written by lab; move it.*\n$/,
      );
      expect(readFileSync(join(folder, 'night', 'night.md'), 'utf8')).to.equal('# My notes\n');
      const again = await runLab(folder, ['report', '--night', '--out', 'all']);
      expect([again.code, again.stderr]).to.deep.equal([0, '']);
      expect(again.stdout).to.contain('all/nights/night-20261122T010000Z/night.html');
      const alone = await runLab(folder, ['report', 'merge', 'shards/2', '--out', 'half']);
      expect(alone.code).to.equal(2);
      expect(alone.stderr).to.contain('shard 1 of 2 is missing');
    }));

  it('refuse what is none, each in its own words', () =>
    inFolder(async (folder) => {
      await keepWhole(join(folder, 'lab-results'), nightOf(runs));
      writeFileSync(join(folder, 'nightly.yaml'), 'rules: { shiftShare: big }\n');
      const wrong: [string[], string][] = [
        [['report', 'merge', 'none', '--config', 'none.yaml'], 'none.yaml'],
        [['report', '--night'], 'nightly.yaml'],
        [['report', '--night', 'a', 'b'], '--night'],
        [['report', '--night', '--out', 'none'], 'there is no night in'],
      ];
      for (const [argv, message] of wrong) {
        const { code, stderr } = await runLab(folder, argv);
        expect([code, stderr.includes(message)], stderr).to.deep.equal([64, true]);
      }
    }));
});
