import { expect } from 'chai';
import { UsageError } from '../../../../lab/util/errors.ts';
import { renderSweep, renderSweepHtml } from '../../../../reports/sweep/document.ts';
import { sweepOf } from '../../../../reports/sweep/sweep.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { exampleSweep, sweptRun } from '../../../fixtures/sweep.ts';
import { expectGolden, pageWords } from '../../../golden.ts';
import { readPage } from '../run/page.ts';

describe('a sweep of records', () => {
  it('finds what varies, and the stalls of each value', () => {
    const sweep = sweepOf(exampleSweep());
    expect(sweep.axes).to.deep.equal([{ name: 'deadtime', values: [3, 5, 10, 30] }]);
    expect(sweep.constant).not.to.have.property('deadtime');
    expect(sweep.constant).to.include({ keepalive: 2 });
    expect(sweep.seeds).to.deep.equal([7]);
    const ten = sweep.cells[2];
    expect(ten?.at).to.deep.equal({ deadtime: 10 });
    expect(ten?.windows[0]?.distribution).to.include({ count: 2, worst: 61.2 });
  });

  it('takes the prediction that was made before a value was measured', () => {
    const [three] = sweepOf([...exampleSweep()].reverse()).cells;
    expect(three?.windows[0]?.predicted).to.include({ records: 0, expectedSeconds: null, floorSeconds: 1 });
  });

  it('counts what could not be judged, says why, and keeps it out of the figures', () => {
    const five = sweepOf(exampleSweep()).cells[1];
    expect(five?.verdicts).to.deep.equal({ pass: 1, fail: 0, unknown: 1 });
    expect(five?.broken).to.deep.equal(['qemu of nfs02 ended']);
    expect(five?.windows[0]?.distribution?.count).to.equal(1);
    const starved = sweepOf([
      sweptRun('a', 20, { deadtime: 5 }),
      sweptRun('b', 90, { deadtime: 9 }, { verdict: 'unknown' }),
    ]);
    expect(starved.cells[1]?.windows[0]?.distribution).to.equal(null);
  });

  it('shows no exact median or spread of stalls that never ended', () => {
    const sweep = sweepOf(exampleSweep());
    for (const each of sweep.cells[2]?.windows[0]?.measured ?? []) each.open = true;
    expect(renderSweep(sweep, { colour: false, width: 120 })).to.match(/≥ [\d.]+ s +> 61.2 s +- /);
  });

  it('sorts values with a unit by their amount', () => {
    for (const values of [
      ['500ms', '5s', '20s', '1min', '120s'],
      ['250K', '100M', '1G'],
    ]) {
      const runs = values.toReversed().map((limit, i) => sweptRun(`r${i}`, 20, { limit }));
      expect(sweepOf(runs).axes[0]?.values).to.deep.equal(values);
    }
  });

  it('sorts numbers as numbers, over several settings', () => {
    const runs = [30, 5, 10].flatMap((deadtime) => [2, 1].map((keepalive) => ({ deadtime, keepalive })));
    const sweep = sweepOf(runs.map((settings, i) => sweptRun(`r${i}`, 20, settings)));
    expect(sweep.cells.map(({ at }) => [at['keepalive'], at['deadtime']])).to.deep.equal([
      [1, 5],
      [1, 10],
      [1, 30],
      [2, 5],
      [2, 10],
      [2, 30],
    ]);
  });

  it('has no axis after its first combination, and can be drawn', () => {
    const sweep = sweepOf(exampleSweep().slice(0, 2));
    expect(sweep.axes).to.deep.equal([]);
    expect(renderSweep(sweep, { colour: false, width: 100 })).to.contain('2 runs');
    expect(readPage(renderSweepHtml(sweep)).text).to.contain('2 runs');
  });

  it('refuses runs that are not of one sweep, and none at all', () => {
    const other = exampleRecord({ id: 'x', scenario: 'link-flap' });
    expect(() => sweepOf([...exampleSweep(), other])).to.throw(UsageError, /a1 .* x /);
    expect(() => sweepOf([])).to.throw(UsageError);
  });
});

describe('a sweep on a terminal', () => {
  it('reads like the golden file', () => {
    expectGolden('sweep/terminal.txt', renderSweep(sweepOf(exampleSweep()), { colour: false, width: 120 }));
  });
});

describe('the page of a sweep', () => {
  const page = (records = exampleSweep()) => readPage(renderSweepHtml(sweepOf(records)));

  it('is whole, needs nothing beside it, and runs no script', () => {
    const { tags, scripts } = page();
    expect(scripts).to.deep.equal([]);
    for (const { name, attributes } of tags) {
      expect(['link', 'img', 'iframe', 'object']).not.to.include(name);
      expect(Object.keys(attributes).filter((each) => each.startsWith('on') || each === 'src')).to.deep.equal(
        [],
      );
    }
    const links = tags.filter((tag) => tag.name === 'a').map((tag) => tag.attributes['href']);
    expect(links).to.include('./c2/report.html');
    for (const link of links) expect(link).not.to.match(/^[a-z]+:|^\/\/|\.\./i);
  });

  it('draws each run once, the medians and the floor', () => {
    const { tags } = page();
    const paths = (className: string): string[] =>
      tags
        .filter((tag) => tag.attributes['class'] === className && tag.name === 'path')
        .map((tag) => tag.attributes['d'] ?? '');
    const moves = (d: string | undefined): number => (d ?? '').split('M').length - 1;
    expect(moves(paths('dots')[0])).to.equal(6);
    expect(moves(paths('errors')[0])).to.equal(1);
    expect(paths('median')[0]).to.match(/^M.*(L.*){3}$/);
    expect(paths('floor')[0]).to.match(/^M[^L]*(L[^L]*){3}$/);
  });

  it('reads like the golden file', () => {
    expectGolden('sweep/page.txt', pageWords(renderSweepHtml(sweepOf(exampleSweep()))));
  });

  it('has a chart of its own for each value of a second setting, and places words evenly', () => {
    const runs = ['A', 'C'].flatMap((protocol) =>
      [5, 10].map((deadtime) =>
        sweptRun(`${protocol}${deadtime}`, 20, { deadtime, 'drbd.protocol': protocol }),
      ),
    );
    const { text, tags } = page(runs);
    expect(tags.filter((tag) => tag.name === 'svg').length).to.equal(4);
    expect(text).to.contain('drbd.protocol=A');
    const words = ['A', 'C'].map((protocol) => sweptRun(protocol, 20, { 'drbd.protocol': protocol }));
    expect(
      page(words)
        .tags.filter((tag) => tag.attributes['class'] === 'tick middle')
        .map((tag) => tag.attributes['style']),
    ).to.include('left:25.00%');
  });

  it('lets no text of a record become markup', () => {
    const hostile = `</style><img src=x onerror="alert('x')">&\``;
    const runs = exampleSweep().map((run) => ({
      ...run,
      id: `${hostile}${run.id}`,
      scenario: hostile,
      stack: hostile,
      broken: run.broken === null ? null : hostile,
      accelerator: hostile,
      settings: { ...run.settings, [hostile]: hostile },
      windows: run.windows.map((window) => ({ ...window, name: `${hostile}${window.name}` })),
    }));
    const { tags, text } = page(runs);
    expect(tags.map((tag) => tag.name)).not.to.include('img');
    expect(text).to.contain(hostile);
  });
});
