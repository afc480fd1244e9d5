import { expect } from 'chai';
import { objectiveSentences } from '../../../reports/run/objectives.ts';
import { drillOf, type Drill } from '../../../reports/series/drill.ts';
import { renderSeriesHtml } from '../../../reports/series/html.ts';
import { exampleDrill, numbersFrom } from '../../fixtures/drill.ts';
import { expectGolden, pageWords } from '../../golden.ts';

function drillOn(
  date: string,
  seconds: number,
  missing: number[] | undefined,
  changes: Partial<Drill>,
): Drill {
  const time = { figure: { seconds, isLowerBound: false }, objectiveSeconds: 30, isMet: seconds <= 30 };
  const record = exampleDrill(missing, 2);
  return { ...drillOf(record, `${date}/report.html`), startedAt: `${date}T09:00:00.000Z`, time, ...changes };
}

describe('the page of a series', () => {
  const drills = [
    drillOn('2026-09-01', 12, numbersFrom(100, 107), { name: '<b>Autumn', command: 'ssh db1 reboot' }),
    drillOn('2026-03-01', 45, numbersFrom(100, 129), { verdict: 'fail', problems: ['loss-within-rpo'] }),
    drillOn('2026-06-01', 15, undefined, { verdict: 'unknown', note: 'Pulled the cable' }),
  ];

  it('has the wording of its golden file', () => {
    expectGolden('series.txt', pageWords(renderSeriesHtml(drills, ['20260101T000000Z-measurement-1'])));
  });

  it('draws each figure and its objective to scale, by date, and none that was not measured', () => {
    const page = renderSeriesHtml(drills);
    const shares = (pattern: RegExp) => [...page.matchAll(pattern)].map(([, share]) => Number(share));
    // The axes end at 60 s and 4 s.
    expect(shares(/class="amount[^"]*" style="height:([\d.]+)%/g)).to.deep.equal([75, 25, 20, 75, 20]);
    expect(shares(/class="amount missed" style="height:([\d.]+)%/g)).to.deep.equal([75, 75]);
    expect(shares(/class="objective" style="bottom:([\d.]+)%/g)).to.deep.equal([50, 50, 50, 50, 50, 50]);
    expect(page)
      .to.contain('&lt;b&gt;Autumn')
      .and.not.match(/<script|https?:/);
  });
});

describe('the recovery point in a report', () => {
  const sentenceOf = (...drill: Parameters<typeof exampleDrill>) =>
    objectiveSentences(exampleDrill(...drill))[1];

  it('meets its objective only if all writes were read back, and the first one was kept', () => {
    expect([
      sentenceOf([]),
      sentenceOf(numbersFrom(50, 57)),
      sentenceOf(numbersFrom(50, 69), 2),
      sentenceOf(numbersFrom(50, 69), 1.98),
      sentenceOf(numbersFrom(0, 9), 2),
      sentenceOf(undefined, 2),
    ]).to.deep.equal([
      'The recovery point was 0 s.',
      'The recovery point was 800 ms of lost writes; without --rpo, any loss fails.',
      'The recovery point was 2.0 s of lost writes, which meets the RPO of 2 s.',
      'The recovery point was 2 s of lost writes, which misses the RPO of 1.98 s.',
      'The recovery point was at least 1.0 s of lost writes, so the RPO of 2 s is not confirmed.',
      'No recovery point was measured, so the RPO of 2 s is not confirmed.',
    ]);
  });
});
