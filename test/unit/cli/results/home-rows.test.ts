import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { readHomeEntries } from '../../../../lab/cli/results/home-entries.ts';
import { saveTuning } from '../../../../lab/cli/tune/results.ts';
import { measurementScenario } from '../../../../lab/results/measurement.ts';
import { openStore } from '../../../../lab/store/open-store.ts';
import { exampleDrill } from '../../../fixtures/drill.ts';
import { exampleMeasurement } from '../../../fixtures/measurement.ts';
import { keepWhole, nightOf } from '../../../fixtures/night-folders.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { tuningFolder } from '../../../fixtures/results-folder.ts';
import { sweptRun } from '../../../fixtures/sweep.ts';
import { storedTools } from '../../audit/stored-tools.ts';
import { tuneModel } from '../../campaigns/tune/model.ts';
import { deadLinksIn } from '../dead-links.ts';
import { inFolder, runLab } from '../run-lab.ts';

const sweepFolder = 'sweep-20310101T000000Z-heartbeat-sarge-hard-halt';

/** Returns the rows of one kind, and checks that index.html has their links. */
async function rowsOf(folder: string, kind: string) {
  const results = join(folder, 'lab-results');
  const entries = (await readHomeEntries(results)).filter((each) => each.kind === kind);
  const index = readFileSync(join(results, 'index.html'), 'utf8');
  for (const { page = 'no page' } of entries) expect(index).to.include(`href="./${page}"`);
  expect(deadLinksIn(folder)).to.deep.equal([]);
  return entries.map(({ title, date, verdict, details }) => ({
    title,
    date,
    verdict: verdict?.word,
    details,
  }));
}

async function keepSweep(folder: string): Promise<void> {
  const store = openStore(folder);
  await store.keep(sweptRun('a', 20, { deadtime: 5 }, { scenario: 'own' }));
  await store.keep(sweptRun('b', 25, { deadtime: 10 }, { scenario: 'own' }));
}

describe('the rows of the front page', function () {
  this.timeout(60_000);
  const tools = storedTools(this, 'tune');

  async function keepTuning(folder: string): Promise<void> {
    const { trials: _trials, ...tuning } = await tuneModel(tools, { goal: { maxStallSeconds: 10 } });
    mkdirSync(folder, { recursive: true });
    await saveTuning(tuning, folder);
  }

  it('show a night with its verdict and its changed settings', () =>
    inFolder(async (folder) => {
      const { night, records } = nightOf([{ stack: 'a', scenario: 'b', stallSeconds: 20 }]);
      const cells = night.cells.map((cell) => ({ ...cell, settings: { deadtime: 7 } }));
      await keepWhole(join(folder, 'shard'), {
        night: { ...night, cells, shard: { index: 1, of: 1 }, id: `${night.id}-1of1` },
        records,
      });
      await runLab(folder, ['report', 'merge', 'shard']);
      const entries = await readHomeEntries(join(folder, 'lab-results'));
      const row = entries.find(({ kind }) => kind === 'night');
      expect(row).to.deep.include({
        page: `nights/${night.id}/night.html`,
        date: night.startedAt,
        details: ['1 cell', 'deadtime=7'],
      });
      expect(row?.verdict?.word).to.equal('first night');
      expect(await rowsOf(folder, 'night')).to.have.length(1);
    }));

  it('show a sweep with its values, and the verdict of its worst run', () =>
    inFolder(async (folder) => {
      const sweep = join(folder, 'lab-results', sweepFolder);
      await keepSweep(sweep);
      const rowsFor = async (plannedRuns: number) => {
        writeFileSync(join(sweep, 'sweep.json'), JSON.stringify({ plannedRuns }));
        await runLab(folder, ['report', join(sweep, 'a'), join(sweep, 'b')]);
        await runLab(folder, ['report', '--sweep']);
        return await rowsOf(folder, 'sweep');
      };
      const row = {
        title: 'heartbeat-sarge-hard-halt',
        date: '2031-01-01T00:00:00Z',
        details: ['deadtime=5,10'],
      };
      expect(await rowsFor(2)).to.deep.equal([{ ...row, verdict: 'pass' }]);
      expect(await rowsFor(3)).to.deep.equal([{ ...row, verdict: 'unknown' }]);
    }));

  it('show a hunt, as unknown if it has tried nothing', () =>
    inFolder(async (folder) => {
      const search = { seed: 1, actions: ['freeze'], lag: 4, shard: { index: 1, of: 1 }, limit: {} };
      const result = { seconds: 60, isComplete: true, runs: {}, tries: [], findings: [] };
      const hunt = { schema: 1, stack: 'shop', name: 'shop', set: ['deadtime=7'], ...search, ...result };
      writeFileSync(join(folder, 'hunt.json'), JSON.stringify(hunt));
      await runLab(folder, ['hunt', '--merge', '.']);
      const [row] = await rowsOf(folder, 'hunt');
      expect(row).to.deep.include({ title: 'shop', verdict: 'unknown', details: ['deadtime=7'] });
    }));

  it('show a tuning with the verdict of its own page', () =>
    inFolder(async (folder) => {
      await keepTuning(join(folder, 'lab-results', tuningFolder));
      await runLab(folder, ['report', tuningFolder]);
      const [row] = await readHomeEntries(join(folder, 'lab-results'));
      expect(row).to.include({ page: `${tuningFolder}/report.html`, date: '2027-01-05T08:55:15Z' });
      expect(row?.verdict).to.include({ word: 'not reached', tone: 'fail' });
    }));

  it('show a series by its targets and the date of its latest measurement, but no page of the user', () =>
    inFolder(async (folder) => {
      const results = join(folder, 'lab-results');
      const target = 'sv01:https://shop/?a=1&b=2';
      const measurement = exampleMeasurement({ targets: [{ client: 'sv01', target }] });
      const ids = ['20260101T000000Z-measure-a', '20260701T000000Z-measure-b'];
      for (const [n, id] of ids.entries()) {
        const startedAt = `2026-0${1 + 6 * n}-01T00:00:00.000Z`;
        await openStore(results).keep({
          ...exampleDrill([]),
          scenario: measurementScenario,
          id,
          startedAt,
          measurement,
        });
      }
      writeFileSync(join(results, 'series-mine.html'), '<title>Mine</title>');
      await runLab(folder, ['report', ...ids]);
      expect(await rowsOf(folder, 'series')).to.deep.equal([
        { title: `Measurements of ${target}`, date: '2026-07-01T00:00:00Z', verdict: undefined, details: [] },
      ]);
    }));

  it('are not linked from what is redrawn outside a results folder', () =>
    inFolder(async (folder) => {
      const run = exampleRecord();
      await openStore(join(folder, 'copy')).keep(run);
      await keepSweep(join(folder, 'copy', sweepFolder));
      await keepTuning(join(folder, 'copy', tuningFolder));
      await runLab(folder, ['report', `copy/${run.id}`]);
      await runLab(folder, ['report', `copy/${tuningFolder}`]);
      await runLab(folder, ['report', '--sweep', `copy/${sweepFolder}`, '--reports', 'ci']);
      const pages = [
        `${run.id}/report.html`,
        `${tuningFolder}/report.html`,
        `${sweepFolder}/sweep.html`,
        `${sweepFolder}/runs.html`,
      ];
      const isLinked = (page: string) =>
        readFileSync(join(folder, 'copy', page), 'utf8').includes('index.html');
      expect(pages.filter(isLinked)).to.deep.equal([]);

      await runLab(folder, ['report', '--out', 'copy']);
      await runLab(folder, ['report', `copy/${tuningFolder}`]);
      expect(pages.filter(isLinked)).to.deep.equal(pages.slice(0, 2));
    }));
});
