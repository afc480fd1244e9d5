import { stripVTControlCharacters } from 'node:util';
import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { renderTerminal } from '../../../../reports/run/terminal.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { reportRecords } from '../../../fixtures/report-records.ts';
import { expectGolden } from '../../../golden.ts';

const plain = (record: RunRecord) => renderTerminal(record, { colour: false, width: 80 });

describe('the result of a run in a terminal', () => {
  it('reads like the golden file', () => {
    const texts = Object.entries(reportRecords).map(([what, record]) => `### ${what}\n${plain(record)}`);
    expectGolden('run/terminal.txt', texts.join('\n'));
  });

  for (const [what, record] of Object.entries(reportRecords))
    it(`fits into 80 columns, and is the same with colours (${what})`, () => {
      const lines = plain(record).split('\n');
      expect(lines.filter((line) => line.length > 80)).to.deep.equal([]);
      const coloured = renderTerminal(record, { colour: true, width: 80 });
      expect(coloured).to.contain('\u001b[');
      expect(stripVTControlCharacters(coloured)).to.equal(plain(record));
    });

  it('shows phases that add up to the stall', () => {
    const seconds = [...plain(exampleRecord()).matchAll(/ (\d+\.\d) s {2}█/g)].map((match) =>
      Number(match[1]),
    );
    expect(seconds).to.have.length(6);
    expect(seconds.reduce((a, b) => a + b)).to.be.closeTo(28.4, 1e-9);
  });

  it('has no heading for phases that are all too short to show', () => {
    const record = exampleRecord();
    const windows = record.windows.map((window) => ({
      ...window,
      stallSeconds: 0.006,
      phases: window.phases.map((phase) => ({ ...phase, seconds: 0.001 })),
    }));
    expect(plain({ ...record, windows })).not.to.include('Where the');
  });

  it('does not offer advice on another window as the way to shorten the longest stall', () => {
    const record = exampleRecord();
    const [longest] = record.windows;
    if (longest?.phases[0] === undefined) throw new Error('the example has no phase');
    const shorten = [{ change: 'a quicker fence device', risk: 'none', source: '' }];
    const fence = { ...longest.phases[0], name: 'fence', seconds: 20, shorten };
    const other = { ...longest, name: 'return', stallSeconds: 20, phases: [fence] };
    expect(plain({ ...record, windows: [other] })).to.include('To shorten it: a quicker fence device');
    expect(plain({ ...record, windows: [longest, other] })).not.to.include('a quicker fence device');
  });

  it('contains no control character that a guest wrote', () => {
    const checks = [{ name: 'x', verdict: 'fail' as const, message: 'found \u001b]0;title\u0007' }];
    expect(plain(exampleRecord({ checks, title: '\u001b[2J' }))).not.to.match(/[^\P{Cc}\n]/u);
  });

  it('never says pass about an unknown run', () => {
    expect(plain(exampleRecord({ verdict: 'unknown', checks: [] }))).not.to.match(/pass/i);
    expect(plain(exampleRecord({ verdict: 'pass', broken: 'qemu ended' }))).not.to.match(/pass/i);
  });
});
