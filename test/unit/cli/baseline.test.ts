import { expect } from 'chai';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Baseline } from '../../../lab/results/nights/baseline.ts';
import { changeBaseline, readBaseline } from '../../../lab/store/baseline-file.ts';
import { saveNight, nightDirectory } from '../../../lab/store/night-files.ts';
import { openStore } from '../../../lab/store/open-store.ts';
import { summaryOf } from '../../../lab/results/summarise.ts';
import { smallRecord } from '../../fixtures/runs.ts';
import { key, nightOf } from '../campaigns/nightly/regressions/night-of.ts';
import { expectGolden } from '../../golden.ts';
import { refusals } from './refusals.ts';
import { inFolder, runLab } from './run-lab.ts';

/** Two nights of two runs each in lab-results. */
async function withNights(work: (folder: string, results: string) => Promise<void>): Promise<void> {
  await inFolder(async (folder) => {
    const results = join(folder, 'lab-results');
    for (const night of ['night-1', 'night-2']) {
      const records = [1, 2].map((i) => smallRecord({ id: `${night}-run-${i}` }));
      for (const record of records) await openStore(results).keep(record, { night });
      await saveNight(results, { ...nightOf(records.map((record) => summaryOf(record, night))), id: night });
    }
    await work(folder, results);
  });
}

async function acceptedRuns(results: string): Promise<string[] | undefined> {
  const { cells } = await readBaseline(results);
  return Object.values(cells[key] ?? {})[0]?.runs;
}

describe('lab baseline', () => {
  it('accepts the newest night, or the one that is named, and shows it', () =>
    withNights(async (folder, results) => {
      const { code } = await runLab(folder, ['baseline', 'accept', 'night-1']);
      expect(code).to.equal(0);
      expect(await acceptedRuns(results)).to.deep.equal(['night-1-run-1', 'night-1-run-2']);
      const second = await runLab(folder, ['baseline', 'accept', '--json']);
      expect(JSON.parse(second.stdout)).to.deep.equal({
        night: 'night-2',
        accepted: [{ cell: key, runs: 2, afresh: false, largestLoss: 0, failedChecks: [] }],
        left: [],
      });
      expect(await acceptedRuns(results)).to.have.length(4);
      const data = JSON.parse((await runLab(folder, ['baseline', 'show', '--json'])).stdout) as Baseline;
      expect(Object.keys(data.cells)).to.deep.equal([key]);
    }));

  it('accepts a night by the rules with which it was judged', () =>
    withNights(async (folder, results) => {
      const judgement = { verdict: 'unchanged', rules: { mostHistory: 1 }, cells: [] };
      await writeFile(join(nightDirectory(results, 'night-2'), 'judgement.json'), JSON.stringify(judgement));
      for (const night of ['night-1', 'night-2']) await runLab(folder, ['baseline', 'accept', night]);
      expect(await acceptedRuns(results)).to.deep.equal(['night-2-run-1', 'night-2-run-2']);
    }));

  it('resets only with --yes', () =>
    withNights(async (folder, results) => {
      await runLab(folder, ['baseline', 'accept']);
      await runLab(folder, ['baseline', 'reset']);
      expect(await acceptedRuns(results)).to.have.length(2);
      await runLab(folder, ['baseline', 'reset', key, '--yes']);
      expect(await acceptedRuns(results)).to.equal(undefined);
    }));

  it('reads like the golden file', () =>
    withNights(async (folder) => {
      const shown: string[] = [];
      for (const words of [
        'show',
        'accept night-1',
        'accept',
        'show',
        'reset',
        `reset ${key} --yes`,
        'reset',
      ]) {
        const { stdout } = await runLab(folder, ['baseline', ...words.split(' ')]);
        shown.push(`$ lab baseline ${words}\n${stdout}`);
      }
      expectGolden('baseline.txt', shown.join('\n'));
    }));

  it('refuses mistakes, as in the golden file', () =>
    withNights(async (folder) => {
      await runLab(folder, ['baseline', 'accept']);
      const mistakes = ['accept night-3', `reset ${key}x`, 'show --out nowhere'];
      const commands = mistakes.map((words) => `baseline ${words}`);
      expectGolden('errors/baseline.txt', await refusals(folder, commands));
    }));

  it('leaves a file alone that it cannot read, and says what to do', () =>
    withNights(async (folder, results) => {
      const file = join(results, 'baseline.json');
      for (const text of ['{', '{"schema":3,"cells":{}}']) {
        await writeFile(file, text);
        const { code, stderr } = await runLab(folder, ['baseline', 'accept']);
        expect(code).to.equal(69);
        expect(stderr).to.contain(file).and.contain('hint: ');
        expect(await readFile(file, 'utf8')).to.equal(text);
      }
    }));
});

describe('the file of the baseline', () => {
  const adding = (cell: string) => (baseline: Baseline) => ({
    ...baseline,
    cells: { ...baseline.cells, [cell]: {} },
  });

  it('keeps what both of two writers accept', () =>
    inFolder(async (folder) => {
      await Promise.all([changeBaseline(folder, adding('a')), changeBaseline(folder, adding('b'))]);
      expect(Object.keys((await readBaseline(folder)).cells).sort()).to.deep.equal(['a', 'b']);
    }));

  it('says what happened when it cannot be written', () =>
    inFolder(async (folder) => {
      await mkdir(join(folder, 'baseline.json.new', 'x'), { recursive: true });
      const error = await changeBaseline(folder, adding('a')).catch((thrown: unknown) => thrown);
      expect(String(error)).to.contain('baseline.json');
      expect((await readBaseline(folder)).cells).to.deep.equal({});
    }));
});
