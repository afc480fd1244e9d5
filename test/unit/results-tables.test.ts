import { expect } from 'chai';
import { resultsTable } from '../../bench/results-tables.ts';
import { NightDocument, renderNightJson } from '../../reports/night/json.ts';
import { nightReport } from '../fixtures/night.ts';

describe('a table of docs/results.md', () => {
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
          run: () => ({ verdict: 'fail', lost: 3, damaged: 2, windows: [failback] }),
        },
      ],
    });
    const { cells } = NightDocument.parse(JSON.parse(renderNightJson(report)));
    expect(resultsTable(cells, ['halt', 'flap', 'cut']).split('\n')).to.deep.equal([
      '| scenario | `a` | `b` |',
      '| - | - | - |',
      '| `halt` | pass 13.3 | **fail** 6.0, ?; 5 lost |',
      '| `cut` | **not measured** | – |',
    ]);
  });
});
