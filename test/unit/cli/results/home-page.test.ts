import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { readHomeEntries } from '../../../../lab/cli/results/home-entries.ts';
import { withHomeLink } from '../../../../lab/store/home-link.ts';
import { fillResults, tuningFolder } from '../../../fixtures/results-folder.ts';
import { inFolder, runLab } from '../run-lab.ts';

describe('the front page of the results', function () {
  this.timeout(60_000);

  it('lists runs and campaigns, the newest first, and links only to pages that exist', () =>
    inFolder(async (results) => {
      await fillResults(results);
      const sweep = join(results, 'sweep-20310101T000000Z-heartbeat-sarge-hard-halt');
      mkdirSync(sweep);
      writeFileSync(
        join(sweep, 'sweep.json'),
        '{"axes":[{"name":"deadtime","values":[5,7]}],"cells":[{"runs":[{"verdict":"fail"}]}]}',
      );
      writeFileSync(join(sweep, 'sweep.html'), '');
      const entries = await readHomeEntries(results);
      expect(entries[0]).to.deep.include({
        kind: 'sweep',
        date: '2031-01-01T00:00:00Z',
        details: ['deadtime=5,7'],
      });
      expect(entries[0]?.verdict?.tone).to.equal('fail');
      expect(entries.flatMap(({ page }) => page ?? [])).to.have.length(1);
      expect(entries.find(({ kind }) => kind === 'tuning')).to.include({ title: 'shop', verdict: undefined });
      const runs = entries.filter(({ kind }) => kind === 'run');
      expect(runs.map(({ verdict }) => verdict?.tone)).to.have.members(['pass', 'pass', 'fail']);
      expect(runs.filter(({ details }) => details.includes('deadtime=7'))).to.have.length(1);
    }));

  it('is written by lab report, and loses the runs that lab prune deletes', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      await fillResults(results);
      await runLab(folder, ['report', ...readdirSync(results).map((name) => join(results, name))]);
      const page = () => readFileSync(join(results, 'index.html'), 'utf8');
      const links = [...page().matchAll(/href="\.\/([^"]+)"/g)].map(([, path = '']) => path);
      expect(links.filter((path) => existsSync(join(results, path)))).to.have.length(3);
      await runLab(folder, ['prune', '--keep', '1', '--yes']);
      expect(page()).to.include('1 run, 1 tuning');
    }));

  it('stays in a results folder that is called nights', () =>
    inFolder(async (folder) => {
      await fillResults(join(folder, 'nights'));
      await runLab(folder, ['report', '--out', 'nights']);
      expect(readdirSync(folder)).to.deep.equal(['nights']);
      expect(readFileSync(join(folder, 'nights/index.html'), 'utf8')).to.include('3 runs');
      expect(readFileSync(join(folder, 'nights/latest/report.html'), 'utf8')).to.include(
        'href="../index.html"',
      );
    }));

  it("does not replace the user's own index.html", () =>
    inFolder(async (folder) => {
      await fillResults(folder);
      writeFileSync(join(folder, 'index.html'), 'mine');
      const { code, stderr } = await runLab(folder, ['report', '--open', '--out', '.']);
      expect([code, readFileSync(join(folder, 'index.html'), 'utf8')]).to.deep.equal([69, 'mine']);
      expect(stderr).to.include('was not written by lab');
    }));

  for (const [folder, path] of [
    ['run', '../index.html'],
    [tuningFolder, '../index.html'],
    [`${tuningFolder}/run`, '../../index.html'],
    [`${tuningFolder}/trials/run`, '../../../index.html'],
    ['hunt-20270105T085515Z-shop/runs/key/run', '../../../../index.html'],
  ] as const)
    it(`is linked from a page in ${folder}`, () => {
      expect(withHomeLink('<body>\n', join('/results', folder))).to.include(`href="${path}"`);
    });
});
