import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'chai';
import { writeResults } from '../../bench/results-page.ts';
import { resultsIn } from '../../bench/results-tables.ts';
import { checkVerdicts } from '../../bench/verdicts.ts';
import { NightDocument, renderNightJson } from '../../reports/night/json.ts';
import { nightReport } from '../fixtures/night.ts';

const halt = 'pacemaker-nfs/hard-halt';
const lossy = 'pacemaker-nfs/lossy-replication';

/** Returns a night on pacemaker-nfs with stalls of 9 s, in which each scenario has failed these checks. */
function nightWith(failedChecks: Record<string, string[]>): NightDocument {
  const cells = Object.entries(failedChecks).map(([scenario, names]) => ({
    stack: 'pacemaker-nfs',
    scenario,
    verdict: 'first-night' as const,
    now: [9],
    run: () => ({
      windows: [],
      verdict: names.length === 0 ? ('pass' as const) : ('fail' as const),
      failed: names.map((name) => ({ name, verdict: 'fail' as const, message: 'it failed' })),
    }),
  }));
  return NightDocument.parse(JSON.parse(renderNightJson(nightReport({ cells }))));
}

describe('npm run bench -- verdicts', () => {
  let page = '';
  const cellsOnPage = () => Object.fromEntries(resultsIn(readFileSync(page, 'utf8')));
  const cellsBefore = { [halt]: 'pass 1.0 s', [lossy]: 'pass 2.0 s' };

  beforeEach(async () => {
    page = join(mkdtempSync(join(tmpdir(), 'verdicts-')), 'results.md');
    writeFileSync(page, '# Results\n\n');
    await writeResults(page, new Map(Object.entries(cellsBefore)));
  });

  it('writes the new figures if no verdict has changed', async () => {
    const night = nightWith({ 'hard-halt': [], 'lossy-replication': [] });
    expect(await checkVerdicts(page, night)).to.deep.equal([]);
    expect(cellsOnPage()).to.deep.equal({ [halt]: 'pass 9.0 s', [lossy]: 'pass 9.0 s' });
  });

  it('leaves the page alone if a verdict has changed', async () => {
    const night = nightWith({ 'hard-halt': ['stall-within-budget'], 'lossy-replication': [] });
    expect(await checkVerdicts(page, night)).to.deep.equal([
      { key: halt, was: 'pass 1.0 s', is: '**fail** 9.0 s' },
    ]);
    expect(cellsOnPage()).to.deep.equal(cellsBefore);
  });

  it('accepts a long stall under packet loss, and keeps the verdict on the page', async () => {
    const night = nightWith({ 'hard-halt': [], 'lossy-replication': ['stall-within-budget'] });
    expect(await checkVerdicts(page, night)).to.deep.equal([]);
    expect(cellsOnPage()).to.deep.equal({ [halt]: 'pass 9.0 s', [lossy]: 'pass 2.0 s' });
  });

  it('does not accept any other failure under packet loss', async () => {
    const night = nightWith({ 'lossy-replication': ['stall-within-budget', 'service-stays'] });
    expect(await checkVerdicts(page, night)).to.deep.equal([
      { key: lossy, was: 'pass 2.0 s', is: '**fail** 9.0 s' },
    ]);
  });
});

describe('docs/reference/results.md', () => {
  it('has the tables that the benchmark would write from its cells', async () => {
    const text = readFileSync(join(import.meta.dirname, '../../docs/reference/results.md'), 'utf8');
    const copy = join(mkdtempSync(join(tmpdir(), 'verdicts-')), 'results.md');
    writeFileSync(copy, text);
    await writeResults(copy, resultsIn(text));
    expect(resultsIn(text).size).to.be.greaterThan(200);
    expect(readFileSync(copy, 'utf8')).to.equal(text);
  });
});
