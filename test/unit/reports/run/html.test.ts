import { Script } from 'node:vm';
import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { renderHtml } from '../../../../reports/run/html.ts';
import * as bad from '../../../fixtures/bad-records.ts';
import { galleryRun } from '../../../fixtures/gallery.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { eventfulRecord, reportRecords } from '../../../fixtures/report-records.ts';
import { columns, openLoopSamples } from '../../../fixtures/samples.ts';
import { expectGolden, pageWords } from '../../../golden.ts';
import { readPage } from './page.ts';

const read = (record: RunRecord) => readPage(renderHtml(record));

describe('the HTML report', () => {
  for (const [name, record] of Object.entries(reportRecords)) {
    it(`is well formed, labelled and free of odd numbers (${name})`, () => {
      const html = renderHtml(record);
      const { tags, text } = readPage(html);
      expect(html.replace(/<script>.*?<\/script>/s, '')).not.to.match(
        /\b(?:NaN|Infinity|undefined|\[object)\b/,
      );
      expect(tags.filter((tag) => tag.name === 'h1')).to.have.length(1);
      const ids = tags.flatMap((tag) => tag.attributes['id'] ?? []);
      expect(new Set(ids).size).to.equal(ids.length);
      for (const tag of tags) {
        const labelled = tag.attributes['aria-labelledby'];
        if (labelled !== undefined) expect(ids).to.include(labelled);
        if (tag.name === 'th') expect(tag.attributes['scope']).to.be.oneOf(['col', 'row']);
        if (tag.name === 'svg') expect(tag.attributes['aria-label']).to.match(/writes/);
      }
      expect(text).to.contain(record.scenario);
    });
  }

  it('asks nothing of any network', () => {
    const html = renderHtml(exampleRecord());
    expect(html).not.to.match(/\b(?:https?:)?\/\/[a-z0-9.-]+\.[a-z]{2,}/i);
    expect(html).not.to.match(/<(?:link|img|iframe)|@import|url\(/);
    const policy = readPage(html).tags.find(
      (tag) => tag.attributes['http-equiv'] === 'Content-Security-Policy',
    );
    expect(policy?.attributes['content']).to.match(/^default-src 'none'; style-src 'unsafe-inline';/);
  });

  it('reads like the golden file', () => {
    expectGolden('run/page.txt', pageWords(renderHtml(eventfulRecord())));
  });

  it('holds a script that compiles', () => {
    const [, script = ''] = read(exampleRecord()).scripts;
    expect(() => new Script(script)).not.to.throw();
  });

  it('shows phases that add up to the stall it shows', () => {
    const html = renderHtml(exampleRecord());
    const tables = [...html.matchAll(/<table class="legend">.*?<\/table>/gs)].map((match) => match[0]);
    expect(tables).to.have.length(2);
    for (const table of tables) {
      const seconds = [...table.matchAll(/<td class="num">(\d+\.\d{3}) s</g)].map((match) =>
        Number(match[1]),
      );
      const stall = seconds.pop();
      expect(seconds.reduce((a, b) => a + b, 0)).to.be.closeTo(stall ?? 0, 1e-9);
    }
  });

  it('gives a phase its colour of the table in all windows', () => {
    const keys = [
      ...renderHtml(exampleRecord()).matchAll(/class="key (p\d)"[^>]*>\d+<\/span><span[^>]*>([^<]+)</g),
    ];
    const coloured = keys.map(([, colour, label]) => `${label} ${colour}`);
    expect(coloured).to.include.members(['detect failure p1', 'client retries p6']);
    expect(coloured.filter((each) => each === 'promote disk p3')).to.have.length(2);
  });

  it('hatches time that no phase explains', () => {
    const record = exampleRecord();
    const windows = record.windows.map((window) => ({ ...window, phases: [] }));
    const { tags, text } = read({ ...record, windows });
    expect(text).to.contain('not attributed');
    expect(tags.some((tag) => tag.attributes['class'] === 'part unseen')).to.equal(true);
  });

  it('never shows pass anywhere for a run that is unknown', () => {
    const { tags, text } = read(bad.brokenRecord());
    expect(text).not.to.match(/\bpass/i);
    expect(tags.filter((tag) => / pass\b/.test(tag.attributes['class'] ?? ''))).to.deep.equal([]);
    const contradictory = read(
      exampleRecord({ verdict: 'pass', broken: 'the fabric died', checks: [], final: null }),
    );
    expect(contradictory.text).not.to.match(/\bpass/i);
  });

  it('states a check that failed once, at the top, and folds the others', () => {
    const { text } = read(bad.recordWithLoss());
    expect(text.split('no-acknowledged-write-lost')).to.have.length(2);
    expect(text.indexOf('no-acknowledged-write-lost')).to.be.below(text.indexOf('What to change'));
    expect(text.indexOf('never-two-active')).to.be.above(text.indexOf('checks passed'));
  });

  it('says what a failed check has found', () => {
    const record = bad.recordWithLoss();
    const { name = '', message = '' } = record.checks.find(({ verdict }) => verdict === 'fail') ?? {};
    expect(read(record).text).to.contain(`${name} ${message}`);
  });

  it('gives a phase one uncertainty', () => {
    const rows = renderHtml(galleryRun('meatware')).match(/<td class="evidence">.*?<\/td>/g) ?? [];
    expect(Math.max(...rows.map((row) => row.split('±').length - 1))).to.equal(1);
  });

  it('links only to files beside it, whatever their names are', () => {
    const files = ['nodes/nfs01/ha-log', 'javascript:alert(1)', '//example.org/x', 'a b#c?"d'];
    const links = read(exampleRecord({ files })).tags.flatMap((tag) => tag.attributes['href'] ?? []);
    expect(links.filter((href) => !href.startsWith('#'))).to.deep.equal([
      './nodes/nfs01/ha-log',
      './javascript%3Aalert(1)',
      './//example.org/x',
      './a%20b%23c%3F%22d',
    ]);
  });

  it('draws one dot for each write and a mark for each error', () => {
    const html = renderHtml(bad.recordWithErrors());
    const drawn = (name: string): number[] =>
      [...html.matchAll(new RegExp(`<path class="${name}" d="([^"]*)"`, 'g'))].map(
        (match) => (match[1] ?? '').split('h0').length - 1,
      );
    expect(drawn('dots')).to.deep.equal([1515, 1495]);
    expect(drawn('errors')).to.deep.equal([0, 20]);
  });

  it('has a row for who announced the address only where two did', () => {
    const held = { of: 'announcement' as const, node: 'nfs01', mac: 'aa', fromMs: 0, toMs: 90_000 };
    const lanes = (...tenures: RunRecord['tenures']): boolean =>
      read(exampleRecord({ tenures })).text.includes('nfs01 ARP');
    expect(lanes(held)).to.equal(false);
    expect(lanes(held, { ...held, node: 'nfs02', mac: 'bb', fromMs: 9000 })).to.equal(true);
  });

  it('shows for how long two nodes held the service at once', () => {
    const titles = (record: RunRecord): string[] =>
      read(record).tags.flatMap((tag) => (tag.attributes['title'] ?? '').match(/^two at once.*/) ?? []);
    expect(titles(exampleRecord())).to.deep.equal([]);
    expect(titles(bad.recordWithTwoActives())[0]).to.equal(
      'two at once (address): 0:16.010 to 0:24.000, 8.0 s',
    );
  });

  it('stays under a megabyte for a run of twenty minutes and keeps its worst moment', () => {
    const untilMs = 1_200_000;
    const record = exampleRecord({ durationMs: untilMs });
    const outages = [{ fromMs: 600_000, stallSeconds: 61.5 }];
    const samples = columns(openLoopSamples({ seed: 5, intervalMs: 100, untilMs, outages }), 100);
    const html = renderHtml({ ...record, clients: record.clients.map((client) => ({ ...client, samples })) });
    expect(html.length).to.be.below(1_000_000);
    expect(html).to.contain('slowest 61.5 s');
    const [data = ''] = readPage(html).scripts;
    const maxima = [...data.matchAll(/"latencyMs":\[([^\]]*)\]/g)].map((match) =>
      Math.max(...(match[1] ?? '').split(',').map(Number)),
    );
    for (const maximum of maxima) expect(maximum).to.be.closeTo(61_500, 100);
  });
});
