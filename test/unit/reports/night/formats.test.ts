import { expect } from 'chai';
import { renderNightCsv } from '../../../../reports/night/csv.ts';
import { NightDocument, renderNightJson } from '../../../../reports/night/json.ts';
import { renderNightMarkdown, renderNightText } from '../../../../reports/night/document.ts';
import { field } from '../../../../reports/shared/csv.ts';
import { exampleNight, hostile, nightReport, poisonedNight } from '../../../fixtures/night.ts';
import { expectGolden } from '../../../golden.ts';

/**
 * Reads RFC 4180.
 * @throws Error for a quote inside a field without quotes, a bare line break, rows of different lengths
 */
function readCsv(text: string): string[][] {
  const rows: string[][] = [[]];
  const token = /(?:"((?:[^"]|"")*)"|([^",\r\n]*))(,|\r\n|$)/gy;
  while (token.lastIndex < text.length) {
    const at = token.lastIndex;
    const match = token.exec(text);
    if (match === null) throw new Error(`not a field: ${text.slice(at, at + 40)}`);
    rows.at(-1)?.push(match[1]?.replaceAll('""', '"') ?? match[2] ?? '');
    if (match[3] === '\r\n' && token.lastIndex < text.length) rows.push([]);
  }
  if (rows.some((row) => row.length !== rows[0]?.length)) throw new Error('rows of different lengths');
  return rows;
}

describe('the summary of a night', () => {
  it('does not hide a long stall behind a short first one', () => {
    const report = nightReport({
      cells: [{ stack: 's', scenario: 'boot', now: [10], verdict: 'unchanged' }],
    });
    const withSecondStall = (stallSeconds: number) => {
      const runs = report.runs.map((run) => ({
        ...run,
        windows: [{ name: 'return', stallSeconds, phases: [] }],
      }));
      return renderNightText({ ...report, runs }, { width: 100, colour: false });
    };
    expect(withSecondStall(108)).to.include('10.0 s (worst 108 s)');
    expect(withSecondStall(3)).to.not.include('worst');
  });

  it('names a check that has become unknown in runs that were measured', () => {
    const report = exampleNight();
    const run = report.runs.find(({ broken }) => broken === null);
    const key = report.night.attempts.find((attempt) => attempt.run === run?.id)?.cell;
    const message = 'locks-kept is now unknown';
    const findings = [
      { kind: 'infrastructure' as const, weight: 'notice' as const, message, runs: [run?.id ?? ''] },
    ];
    const cells = report.judgement.cells.map((each) =>
      each.cell === key ? { ...each, verdict: 'unknown' as const, findings } : each,
    );
    const changed = { ...report, judgement: { ...report.judgement, cells } };
    expect(renderNightMarkdown(changed)).to.include('not judged: locks-kept is now unknown');
  });
});

describe('CSV of a night', () => {
  it('is a row for each run and one for a cell without any, under documented columns', () => {
    const [head = [], ...rows] = readCsv(renderNightCsv(exampleNight()));
    expect(head.slice(0, 12)).to.deep.equal([
      'night',
      'cell',
      'stack',
      'edition',
      'label',
      'scenario',
      'cell_verdict',
      'repeat',
      'attempt',
      'outcome',
      'run',
      'started_at',
    ]);
    expect(rows).to.have.length(24);
    const at = (row: string[] | undefined, name: string): string =>
      row?.[head.indexOf(name)] ?? 'no such column';
    expect(at(rows[0], 'stall_seconds')).to.equal('76.9');
    expect(at(rows[0], 'phases_seconds')).to.match(/^detect=27.1;address=/);
    const lost = rows.find((row) => at(row, 'cell') === 'pacemaker-centos7/link-cut');
    const told = ['verdict', 'lost', 'damaged', 'lock', 'errors'].map((name) => at(lost, name));
    expect(told).to.deep.equal(['fail', '3', '2', 'lost', 'EROFS=12']);
    const left = rows.find((row) => at(row, 'outcome') === 'not-run');
    expect([at(left, 'run'), at(left, 'problem')]).to.deep.equal(['', 'the budget of 4 h was used up']);
  });

  it('lets no text become a formula, and stays readable', () => {
    for (const bad of ['=1+1', '+1', '-1', '@x', '\t=1', ' =1', '"=1', '\uff1dx', '|calc', ';=1', '%0A'])
      expect(readCsv(`${field(bad)}\r\n`)[0]?.[0], bad).to.match(/^'/);
    for (const good of ['detect=10', 'a-b', '2026-11-22', '10', 'x@y']) expect(field(good)).to.equal(good);
    expect(field(-0.5)).to.equal('-0.5');
    const rows = readCsv(renderNightCsv(poisonedNight(exampleNight())));
    for (const text of rows.flat()) expect(text).not.to.match(/^[=+@\t\r\n-]/);
    expect(rows.flat().join('')).not.to.match(/[\u0000\u001b\u202e]|\p{Cs}/u);
  });

  it('would be caught with a quote or a line break let through', () => {
    expect(() => readCsv('a"b,c\r\n')).to.throw('not a field');
    expect(() => readCsv('a\nb,c\r\n')).to.throw('not a field');
    expect(() => readCsv('a,b\r\nc\r\n')).to.throw('different lengths');
  });
});

describe('JSON of a night', () => {
  it('is a document of its schema with all that the report has', () => {
    const document = NightDocument.parse(JSON.parse(renderNightJson(exampleNight())));
    expect(document.schema).to.equal(1);
    expect(document.cells).to.have.length(12);
    const [first] = document.cells;
    expect(first).to.deep.include({ medianSeconds: 77.2, verdicts: { pass: 2, fail: 0, unknown: 0 } });
    expect(first?.runs[0]).to.include({
      verdict: 'pass',
      page: '../../20261122T010000Z-heartbeat-sarge-hard-halt-0/report.html',
    });
    expect(first?.history).to.have.length(20);
    expect(first?.trend).to.have.length(30);
    expect(document.cells[9]?.runs[1]).to.include({ summary: null, verdict: 'unknown' });
    expect(document.setAside).to.have.length(1);
  });

  it('is refused by its schema when a field has another type', () => {
    const document = JSON.parse(renderNightJson(exampleNight())) as Record<string, unknown>;
    expect(NightDocument.safeParse({ ...document, schema: 2 }).success).to.equal(false);
    expect(NightDocument.safeParse({ ...document, cells: {} }).success).to.equal(false);
  });

  it('brings every text back as it was, and moves no terminal', () => {
    const report = exampleNight();
    const poisoned = poisonedNight(report);
    // Names of folders are checked before anything is drawn.
    const { id, attempts } = report.night;
    const text = renderNightJson({ ...poisoned, night: { ...poisoned.night, id, attempts } });
    expect(text).not.to.match(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u2028\u202e]/);
    const document = NightDocument.parse(JSON.parse(text));
    expect(document.judgement.sentence.startsWith(hostile)).to.equal(true);
  });
});

describe('Markdown of a night', () => {
  it('reads like the golden file', () => {
    expectGolden('night/summary.md.txt', renderNightMarkdown(exampleNight()));
  });

  it('has rows of as many cells as the head, whatever is in them', () => {
    const lines = renderNightMarkdown(poisonedNight(exampleNight())).split('\n');
    const rows = lines.filter((line) => line.startsWith('|'));
    const cells = rows.map((row) => row.replaceAll(/\\./g, '').split('|').length);
    expect(rows.length).to.be.above(4);
    expect(new Set(cells).size).to.equal(1);
    expect(lines.join('\n')).not.to.match(/<[a-z/]/);
  });
});

describe('a night on a terminal', () => {
  it('reads like the golden files, on a wide and on a narrow terminal', () => {
    for (const width of [140, 60]) {
      const text = renderNightText(exampleNight(), { colour: false, width });
      expectGolden(`night/terminal-${width}.txt`, text);
      expect(text.split('\n').filter((line) => line.length > width)).to.deep.equal([]);
    }
  });

  it('is coloured only where that is allowed', () => {
    const colour = renderNightText(exampleNight(), { colour: true, width: 140 });
    expect(colour).to.contain('\u001b[');
    expect(colour.replaceAll(/\u001b\[\d+m/g, '')).to.equal(
      renderNightText(exampleNight(), { colour: false, width: 140 }),
    );
  });

  it('moves no cursor for a guest', () => {
    for (const width of [60, 4000])
      expect(renderNightText(poisonedNight(exampleNight()), { colour: false, width })).not.to.match(
        /[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/,
      );
  });

  it('is two lines for a night without cells', () => {
    const report = nightReport({ cells: [], verdict: 'incomplete', sentence: 'Nothing was run.' });
    const text = renderNightText(report, { colour: false, width: 80 });
    expect(text).to.equal('INCOMPLETE  night-20261122T010000Z\nNothing was run.\n');
  });
});
