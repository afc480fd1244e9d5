import { expect } from 'chai';
import { renderRunsHtml, renderRunsMarkdown } from '../../../../reports/runs/document.ts';
import { renderRunsCsv, renderRunsJunit } from '../../../../reports/runs/for-ci.ts';
import type { ListedRun } from '../../../../reports/runs/listed-run.ts';
import { brokenRecord, recordWithLoss } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { leftOpen } from '../../../fixtures/xml.ts';
import { expectGolden, pageWords } from '../../../golden.ts';
import { readPage } from '../run/page.ts';

const listed = (...records: ListedRun['record'][]): ListedRun[] =>
  records.map((record) => ({ record, page: `${record.id}/report.html` }));

const runs = listed(
  exampleRecord({ id: 'run-1' }),
  exampleRecord({ id: 'run-2' }),
  { ...recordWithLoss(), id: 'run-3', scenario: 'power-cut' },
  { ...brokenRecord('qemu of nfs02 ended'), id: 'run-4', stack: 'pacemaker-centos7' },
);

const words = `=cmd|' /C calc'!A0 <script>&]]>"`;
const hostile = listed(
  exampleRecord({
    id: words,
    stack: words,
    scenario: words,
    verdict: 'fail',
    checks: [{ name: words, verdict: 'fail', message: `${words}\n| a | [[ATTACHMENT|/etc/passwd]]` }],
  }),
);

describe('reports of several runs', () => {
  it('name a failed run in Markdown even if it is beyond the end of the table', () => {
    const many = listed(...new Array<ListedRun['record']>(500).fill(exampleRecord()), recordWithLoss());
    expect(renderRunsMarkdown(many)).to.include('### Not passed');
  });

  it('read like the golden files', () => {
    expectGolden('runs/page.txt', pageWords(renderRunsHtml(runs)));
    expectGolden('runs/junit.xml', renderRunsJunit(runs));
    expectGolden('runs/summary.md.txt', renderRunsMarkdown(runs));
    expectGolden('runs/runs.csv', renderRunsCsv(runs));
  });

  it('give each test case of a stack its own name, as GitLab needs it', () => {
    const names = [...renderRunsJunit(runs).matchAll(/<testcase name="([^"]*)"/g)].map(([, name]) => name);
    expect(names).to.deep.equal(['hard-halt, run 1 of 2', 'hard-halt, run 2 of 2', 'power-cut', 'hard-halt']);
  });

  it('give a stall that never ended as a minimum', () => {
    const record = exampleRecord();
    const windows = record.windows.map((each) => ({
      ...each,
      stalls: each.stalls.map((stall) => ({ ...stall, open: true })),
    }));
    const open = listed({ ...record, windows });
    expect(renderRunsMarkdown(open)).to.include('Writes stall for at least').and.not.include('up to');
    expect(renderRunsJunit(open)).to.match(/longest stall:? at least/);
    const shorter = windows.map((each) => ({ ...each, stallSeconds: 2 }));
    expect(
      renderRunsMarkdown([...listed(record), ...listed({ ...record, scenario: 'stuck', windows: shorter })]),
    ).to.include('at least 2.0 s, in stuck');
  });

  it('quote what a record says', () => {
    const junit = renderRunsJunit(hostile);
    expect(leftOpen(junit)).to.deep.equal([]);
    expect(junit).not.to.match(/<script>|\[\[ATTACHMENT/);
    const page = readPage(renderRunsHtml(hostile));
    expect(page.tags.filter(({ name }) => name === 'script')).to.be.empty;
    expect(page.tags.flatMap(({ attributes }) => attributes['href'] ?? [])[0]).to.match(/^\.\/%3Dcmd/);
    const [, row = ''] = renderRunsCsv(hostile).split('\r\n');
    expect(row).to.match(/^"'=cmd/);
    expect(renderRunsMarkdown(hostile)).not.to.match(/<script>|^\| a /m);
  });
});
