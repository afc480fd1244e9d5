import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { openStore } from '../../../../lab/store/open-store.ts';
import { recordWithLoss } from '../../../fixtures/bad-records.ts';
import { inFolder, runLab } from '../run-lab.ts';

describe('a run that an earlier release has passed, and that the checks fail today', function () {
  this.timeout(30_000);

  const keep = async (folder: string): Promise<string> =>
    (await openStore(folder).keep({ ...recordWithLoss(), verdict: 'pass', checks: [] })).directory;
  const listed = async (folder: string): Promise<unknown[]> => {
    const { stdout } = await runLab(folder, ['list', 'runs', '--json', '--out', '.']);
    const runs = JSON.parse(stdout) as { verdict: string; hasOlderChecks?: true }[];
    return runs.flatMap(({ verdict, hasOlderChecks }) => [verdict, hasOlderChecks]);
  };

  it('fails on the front page', () =>
    inFolder(async (folder) => {
      await keep(folder);
      expect((await runLab(folder, ['report', '--out', '.'])).code).to.equal(1);
      expect(readFileSync(join(folder, 'index.html'), 'utf8').match(/is-run is-\w+/g)).to.deep.equal([
        'is-run is-fail',
      ]);
    }));

  it('fails in the list and on its page even before lab report, and is read only once', () =>
    inFolder(async (folder) => {
      const run = await keep(folder);
      writeFileSync(join(run, 'report.html'), 'PASS, record schema 1');
      expect(await listed(folder)).to.deep.equal(['fail', undefined]);
      expect(readFileSync(join(run, 'report.html'), 'utf8')).to.include('<title>fail');
      rmSync(join(run, 'samples.json.gz'));
      expect(await listed(folder)).to.deep.equal(['fail', undefined]);
    }));

  it('is judged again when the checks change, and is marked if that is not possible', () =>
    inFolder(async (folder) => {
      const run = await keep(folder);
      await listed(folder);
      const cache = join(folder, '.rejudged.jsonl');
      writeFileSync(cache, readFileSync(cache, 'utf8').replace('"checks":"', '$&other'));
      rmSync(join(run, 'samples.json.gz'));
      expect(await listed(folder)).to.deep.equal(['pass', true]);
    }));
});
