import { expect } from 'chai';
import { mkdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { exitCodeOf } from '../../../lab/cli/results/print-run.ts';
import type { RunRecord } from '../../../lab/results/record.ts';
import type { RepeatSummary } from '../../../reports/repeats/repeats.ts';
import { brokenRecord, recordWithLoss } from '../../fixtures/bad-records.ts';
import { exampleRecord } from '../../fixtures/record.ts';
import { inFolder, runLab } from './run-lab.ts';

/** Keeps a record as a run does, and returns its file. */
async function keep(folder: string, record: RunRecord): Promise<string> {
  const directory = join(folder, 'lab-results', record.id);
  await mkdir(directory, { recursive: true });
  const file = join(directory, 'record.json');
  await writeFile(file, JSON.stringify(record));
  return file;
}

describe('the exit code of runs', () => {
  it('is that of the worst verdict', () => {
    const of = (...verdicts: RunRecord['verdict'][]): number =>
      exitCodeOf(verdicts.map((verdict) => ({ verdict })));
    expect(of('pass', 'pass')).to.equal(0);
    expect(of('pass', 'unknown')).to.equal(2);
    expect(of('unknown', 'fail', 'pass')).to.equal(1);
  });
});

describe('lab report', () => {
  it('draws the latest run and writes its page', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: '2026-01-01-a' }));
      await keep(folder, exampleRecord({ id: '2026-01-02-b' }));
      const { code, stdout } = await runLab(folder, ['report']);
      expect(stdout).to.contain('hard-halt');
      expect(stdout).to.contain(
        'Report:  lab-results/2026-01-02-b/report.html\nDetails: lab explain lab-results/2026-01-02-b\n',
      );
      expect(stdout).not.to.contain('\u001b[');
      expect(code).to.equal(0);
      const page = await readFile(join(folder, 'lab-results/2026-01-02-b/report.html'), 'utf8');
      expect(page).to.match(/^<!doctype html>/i);
    }));

  it('names the latest run by its link, unless others follow', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: 'a' }));
      await keep(folder, exampleRecord({ id: 'b' }));
      await symlink('b', join(folder, 'lab-results', 'latest'));
      const short = 'Report:  lab-results/latest/report.html\nDetails: lab explain\n';
      expect((await runLab(folder, ['report'])).stdout).to.contain(short);
      const all = await runLab(folder, ['report', 'lab-results/a', 'lab-results/b', 'lab-results/latest']);
      expect(all.stdout).to.contain('Details: lab explain lab-results/b\n').and.not.to.contain(short);
      expect(all.stdout.split('PASS')).to.have.length(3);
    }));

  it('writes a page about several runs, and with --reports all formats', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: 'a' }));
      await keep(folder, exampleRecord({ id: 'b' }));
      const { stdout } = await runLab(folder, ['report', 'a', 'b', '--reports', 'ci']);
      expect(stdout).to.contain('All runs: lab-results/runs.html\n');
      const read = (file: string): Promise<string> => readFile(join(folder, file), 'utf8');
      expect(await read('lab-results/runs.html')).to.contain('href="./a/report.html"');
      expect(await read('ci/runs.html')).to.contain('href="./../lab-results/a/report.html"');
      expect(await read('ci/junit.xml')).to.contain('tests="2"');
      expect(await read('ci/runs.md')).to.contain('2 runs: 2 pass');
      expect((await read('ci/runs.csv')).split('\r\n')).to.have.length(4);
      expect((await runLab(folder, ['report', 'a', '--reports', 'ci'])).stderr).to.equal('');
      await writeFile(join(folder, 'ci/junit.xml'), 'mine');
      expect((await runLab(folder, ['report', 'a', '--reports', 'ci'])).stderr).to.contain(
        'was not written by lab',
      );
      expect(await read('ci/junit.xml')).to.equal('mine');
    }));

  it('replaces a page that is a link, and leaves the file that the link names alone', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: 'a' }));
      await writeFile(join(folder, 'mine.txt'), 'my notes');
      for (const name of ['report.html', 'report.html.new'])
        await symlink(join(folder, 'mine.txt'), join(folder, 'lab-results', 'a', name));
      expect((await runLab(folder, ['report'])).code).to.equal(0);
      expect(await readFile(join(folder, 'mine.txt'), 'utf8')).to.equal('my notes');
      expect(await readFile(join(folder, 'lab-results/a/report.html'), 'utf8')).to.match(/^<!doctype html>/i);
    }));

  it('replaces its own page, and no page of another program beside a record', () =>
    inFolder(async (folder) => {
      const page = join(dirname(await keep(folder, exampleRecord({ id: 'a' }))), 'report.html');
      await runLab(folder, ['report']);
      expect((await runLab(folder, ['report'])).stderr).to.equal('');
      await writeFile(page, '<!doctype html>my tests');
      const { code, stderr } = await runLab(folder, ['report']);
      expect(code).to.equal(0);
      expect(stderr).to.match(/^note: .*report\.html was not written by lab; move it/);
      expect(await readFile(page, 'utf8')).to.equal('<!doctype html>my tests');
    }));

  it('judges again: a pass that was written into a record of a loss does not stand', () =>
    inFolder(async (folder) => {
      const record: RunRecord = { ...recordWithLoss(), verdict: 'pass', checks: [] };
      const file = await keep(folder, record);
      const before = await readFile(file, 'utf8');
      const { code, stdout, stderr } = await runLab(folder, ['report', record.id, '--json']);
      const [judged] = JSON.parse(stdout) as RunRecord[];
      expect(judged?.verdict).to.equal('fail');
      expect(judged?.checks.find((check) => check.verdict === 'fail')?.message).to.match(/acknowledged/);
      expect(stderr).to.contain('was pass and is now fail');
      expect(code).to.equal(1);
      expect(await readFile(file, 'utf8')).to.equal(before);
    }));

  it('ends with 2 for a run whose rig broke', () =>
    inFolder(async (folder) => {
      const record = brokenRecord();
      const { code } = await runLab(folder, ['report', await keep(folder, record)]);
      expect(code).to.equal(2);
    }));

  it('notes a page that cannot be written, and tells the verdict all the same', () =>
    inFolder(async (folder) => {
      const record = exampleRecord();
      await keep(folder, record);
      await mkdir(join(folder, 'lab-results', record.id, 'report.html'));
      const { code, stdout, stderr } = await runLab(folder, ['report', record.id]);
      expect(stderr).to.contain(`note: the report of ${record.id}`);
      expect(stdout).to.contain(`hard-halt on heartbeat-sarge: pass`);
      expect(code).to.equal(0);
    }));

  it('refuses a record that does not fit, with the path of what is wrong', () =>
    inFolder(async (folder) => {
      const file = await keep(folder, exampleRecord());
      await writeFile(file, JSON.stringify({ ...exampleRecord(), stallSeconds: 'long' }));
      const { code, stderr } = await runLab(folder, ['report']);
      expect(stderr).to.contain('stallSeconds');
      expect(code).to.equal(2);
    }));

  it('shows runs together as a distribution, on the terminal and as data', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: '2026-01-01-a' }));
      await keep(folder, exampleRecord({ id: '2026-01-02-b' }));
      const both = ['report', '2026-01-01-a', '2026-01-02-b', '--summary'];
      const { code, stdout } = await runLab(folder, both);
      expect(stdout).to.contain('hard-halt on heartbeat-sarge, 2 runs');
      expect(stdout).to.match(/stall\s+2\s+28\.4 s\s+28\.4 s\s+0 ms/);
      expect(code).to.equal(0);
      const { summaries, records } = JSON.parse((await runLab(folder, [...both, '--json'])).stdout) as {
        summaries: RepeatSummary[];
        records: RunRecord[];
      };
      expect(summaries[0]?.windows[0]?.stallSeconds).to.include({ count: 2, median: 28.412 });
      expect(records).to.have.length(2);
    }));

  it('names the nearest runs for one that is not there', () =>
    inFolder(async (folder) => {
      await keep(folder, exampleRecord({ id: '2026-01-01-a' }));
      const { code, stderr } = await runLab(folder, ['report', '2026-01-01-b']);
      expect(stderr).to.contain('did you mean 2026-01-01-a');
      expect(code).to.equal(64);
    }));
});
