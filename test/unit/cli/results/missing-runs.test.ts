import { expect } from 'chai';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { renderRunsHtml, renderRunsMarkdown } from '../../../../reports/runs/document.ts';
import { renderRunsJunit } from '../../../../reports/runs/for-ci.ts';
import { keepSharded, keepWhole, nightOf } from '../../../fixtures/night-folders.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { inFolder, runLab } from '../run-lab.ts';

function keep(folder: string, run: string, text: string) {
  mkdirSync(join(folder, 'lab-results', run), { recursive: true });
  writeFileSync(join(folder, 'lab-results', run, 'record.json'), text);
}
const read = (folder: string, name: string) => readFileSync(join(folder, 'ci', name), 'utf8');
const withDamagedRun = (work: (folder: string) => Promise<void>) =>
  inFolder((folder) => {
    keep(folder, 'a', JSON.stringify(exampleRecord({ id: 'a' })));
    keep(folder, 'b', '{ "schema": 1');
    return work(folder);
  });
const runs = ['a', 'b'].map((stack) => ({ stack, scenario: 'hard-halt', stallSeconds: 20 }));
const error = '<error type="incomplete"';

describe('missing runs', () => {
  it('are counted in every report for CI', () =>
    withDamagedRun(async (folder) => {
      await runLab(folder, ['report', 'a', 'b', '--reports', 'ci']);
      expect(read(folder, 'junit.xml')).to.include(error).and.include('tests="2" failures="0" errors="1"');
      expect(read(folder, 'runs.md')).to.include('unknown: 2 runs: 1 pass, 1 missing');
      expect(read(folder, 'runs.html')).to.include('<title>unknown: 2 runs');
    }));

  it('get reports even if no run has finished', () => {
    for (const render of [renderRunsHtml, renderRunsJunit, renderRunsMarkdown])
      expect(render([], 5)).to.include('5 missing').and.not.include('undefined');
  });

  for (const [command, expected] of [
    ['report', 0],
    ['explain', 0],
    ['scenario --failed', 2],
    ['report merge lab-results --out all', 2],
  ] as const)
    it(`are named by lab ${command}`, () =>
      withDamagedRun(async (folder) => {
        const { code, stderr } = await runLab(folder, command.split(' '));
        expect(stderr).to.match(/\bb (?:is left out|was skipped): /);
        expect(code).to.equal(expected);
      }));

  it('leave an unfinished sweep unknown', () =>
    inFolder(async (folder) => {
      const blow = { seed: 7, run: 1, of: 5, heartbeatIntervalMs: 2000, waitMs: 5 };
      keep(folder, 'sweep-1/a', JSON.stringify(exampleRecord({ id: 'a', blow })));
      const { code, stderr } = await runLab(folder, ['report', '--sweep', '--reports', 'ci']);
      expect([code, stderr]).to.deep.equal([2, 'note: the sweep lacks at least 4 runs\n']);
      expect(read(folder, 'junit.xml')).to.include(error);
    }));

  it('include the combinations of a sweep that never began, each time it is reported', () =>
    inFolder(async (folder) => {
      keep(folder, 'sweep-1/a', JSON.stringify(exampleRecord({ id: 'a' })));
      writeFileSync(join(folder, 'lab-results/sweep-1/sweep.json'), '{ "plannedRuns": 3 }');
      for (const time of ['first', 'second']) {
        const { code, stderr } = await runLab(folder, ['report', '--sweep']);
        expect([code, stderr], time).to.deep.equal([2, 'note: the sweep lacks at least 2 runs\n']);
      }
    }));

  it('replace a passing junit.xml even if another report cannot be written', () =>
    withDamagedRun(async (folder) => {
      await runLab(folder, ['report', 'a', '--reports', 'ci']);
      writeFileSync(join(folder, 'ci/runs.html'), 'mine');
      await runLab(folder, ['report', 'a', 'b', '--reports', 'ci']);
      expect(read(folder, 'junit.xml')).to.include(error);
      expect(read(folder, 'runs.html')).to.equal('mine');
    }));

  it('are an error in the JUnit of a night, until its last shard is merged', () =>
    inFolder(async (folder) => {
      await keepSharded([join(folder, '1'), join(folder, '2')], nightOf(runs), (cell) =>
        cell.startsWith('a') ? 1 : 2,
      );
      await runLab(folder, ['report', 'merge', '1', '--reports', 'ci']);
      expect(read(folder, 'junit.xml')).to.include(error);
      await runLab(folder, ['report', 'merge', '1', '2', '--reports', 'ci']);
      expect(read(folder, 'junit.xml')).not.to.include(error);
    }));

  it('are an error in the JUnit of a night that was killed', () =>
    inFolder(async (folder) => {
      await keepWhole(join(folder, 'lab-results'), nightOf(runs, { endedAt: null }));
      await runLab(folder, ['report', '--night', '--reports', 'ci']);
      expect(read(folder, 'junit.xml')).to.include(error);
    }));
});
