import { expect } from 'chai';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { durationsIn } from '../../../../lab/util/time/step-durations.ts';
import { inFolder } from '../../cli/run-lab.ts';

describe('remembered durations', () => {
  it('come back in the next run and keep what another run learnt meanwhile', () =>
    inFolder((folder) => {
      const file = join(folder, 'deep', 'durations.json');
      const first = durationsIn(file);
      const second = durationsIn(file);
      first.remember('boot', 1234.4);
      first.save();
      second.remember('build', 99);
      second.save();
      const third = durationsIn(file);
      expect(third.expectedMs('boot')).to.equal(1234);
      expect(third.expectedMs('build')).to.equal(99);
      expect(third.expectedMs('other')).to.equal(undefined);
    }));

  for (const damage of ['', '{"boot": ', '[]', '{"boot": "long"}'])
    it(`count a damaged file as empty: ${JSON.stringify(damage)}`, () =>
      inFolder(async (folder) => {
        const file = join(folder, 'durations.json');
        await writeFile(file, damage);
        const durations = durationsIn(file);
        expect(durations.expectedMs('boot')).to.equal(undefined);
        durations.remember('boot', 7);
        durations.save();
        expect(JSON.parse(await readFile(file, 'utf8'))).to.deep.equal({ boot: 7 });
      }));

  it('are no reason to fail where the file cannot be written', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, 'durations.json'));
      const durations = durationsIn(join(folder, 'durations.json'));
      durations.remember('boot', 7);
      durations.save();
      expect(durations.expectedMs('boot')).to.equal(undefined);
    }));
});
