import { expect } from 'chai';
import {
  changedVerdicts,
  isDue,
  resultsIn,
  resultsOf,
  resultsTable,
  withoutFigures,
} from '../../bench/results-tables.ts';
import { NightDocument, renderNightJson } from '../../reports/night/json.ts';
import { nightReport } from '../fixtures/night.ts';

describe('a table of docs/reference/results.md', () => {
  it('tells a pass, a loss, a broken run and a scenario that does not apply from each other', () => {
    const verdict = 'first-night';
    const failback = { name: 'failback', stallSeconds: null, phases: [] };
    const report = nightReport({
      cells: [
        { stack: 'a', scenario: 'cut', verdict, broken: ['the disk is full'] },
        { stack: 'a', scenario: 'halt', verdict, now: [13.26], run: () => ({ windows: [] }) },
        {
          stack: 'b',
          scenario: 'halt',
          verdict,
          now: [6],
          run: () => ({
            verdict: 'fail',
            lost: 3,
            damaged: 2,
            phases: [{ name: 'open', seconds: 6, governedBy: null }],
            windows: [failback],
          }),
        },
      ],
    });
    const results = resultsOf(NightDocument.parse(JSON.parse(renderNightJson(report))));
    expect(resultsTable(results, ['a', 'b'], ['halt', 'flap', 'cut']).split('\n')).to.deep.equal([
      '| scenario | `a` | `b` |',
      '| - | - | - |',
      '| `halt` | pass 13.3 s | **fail** over 6.0 s; 5 lost |',
      '| `cut` | **not measured** | – |',
    ]);
  });

  it('shows the longest stall, whichever window has it', () => {
    const windows = [{ name: 'failback', stallSeconds: 61.4, phases: [] }];
    const report = nightReport({
      cells: [
        { stack: 'a', scenario: 'halt', verdict: 'first-night', now: [10.8], run: () => ({ windows }) },
      ],
    });
    const results = resultsOf(NightDocument.parse(JSON.parse(renderNightJson(report))));
    expect([...results.values()]).to.deep.equal(['pass 61.4 s']);
  });

  it('keeps the verdict of a cell that is due to be measured, but not its figures', () => {
    const cells = [
      'pass 1.0 s',
      '**fail** over 6.0 s; 5 lost',
      '**fail** with lost writes †',
      '**not measured**',
    ];
    expect(cells.map(withoutFigures)).to.deep.equal([
      'pass †',
      '**fail** with lost writes †',
      '**fail** with lost writes †',
      '**not measured**',
    ]);
  });

  it('shows which verdicts changed, whatever the stalls', () => {
    const shown = new Map(
      Object.entries({ same: 'pass †', worse: 'pass 1.0 s', broken: '**not measured**' }),
    );
    const measured = new Map(
      Object.entries({ same: 'pass 2.0 s', worse: '**fail** 1.0 s', added: 'pass 3.0 s' }),
    );
    expect(changedVerdicts(shown, measured, ['same', 'worse', 'broken', 'added'])).to.deep.equal([
      { key: 'worse', was: 'pass 1.0 s', is: '**fail** 1.0 s' },
      { key: 'broken', was: '**not measured**', is: '**not measured**' },
    ]);
  });

  it('shows which cells are left to measure', () => {
    const page = [
      '| service | stall |\n| - | - |\n| NFS | 3 |',
      '| scenario | `a`      | `b` |\n| --- | --- | --- |\n| `halt`   | pass 1.0 s | pass † |\n| `cut` | – | **not measured** |',
      '| scenario | `c` |\n| - | - |\n| `halt` | **fail** 6.0 s; 5 lost |',
    ].join('\n\n');
    expect([...resultsIn(page)].map(([key, text]) => [key, text, isDue(text)])).to.deep.equal([
      ['a/halt', 'pass 1.0 s', false],
      ['b/halt', 'pass †', true],
      ['b/cut', '**not measured**', true],
      ['c/halt', '**fail** 6.0 s; 5 lost', false],
    ]);
  });
});
