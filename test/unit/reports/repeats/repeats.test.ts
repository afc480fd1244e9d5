import { expect } from 'chai';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { renderRepeats } from '../../../../reports/repeats/document.ts';
import { summariseRepeats } from '../../../../reports/repeats/repeats.ts';
import { brokenRecord, recordOverBudget, recordWithOpenStall } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';
import { expectGolden } from '../../../golden.ts';

/** The example record with another stall in its failover. */
function run(id: string, stallSeconds: number, changes: Partial<RunRecord> = {}): RunRecord {
  const record = exampleRecord({ id, ...changes });
  const windows = record.windows.map((window) =>
    window.name === 'failover' ? { ...window, stallSeconds } : window,
  );
  return { ...record, windows, stallSeconds };
}

/** A run for which a stall of 20 to 40 s was predicted. */
function predicted(id: string, stallSeconds: number): RunRecord {
  const record = run(id, stallSeconds, {
    blow: { seed: 7, run: 1, of: 2, heartbeatIntervalMs: 2000, waitMs: 3 },
  });
  const prediction = {
    floorSeconds: 8,
    expectedSeconds: 30,
    band: { fromSeconds: 20, toSeconds: 40 },
    terms: [],
    records: 3,
    basis: '',
  };
  return { ...record, windows: record.windows.map((window) => ({ ...window, prediction })) };
}

describe('repeated runs', () => {
  it('are kept apart if they ran in different kinds of time', () => {
    const summaries = summariseRepeats([run('a', 20), run('b', 9, { accelerator: 'virtual' }), run('c', 30)]);
    expect(summaries.map(({ runs }) => runs)).to.deep.equal([['a', 'c'], ['b']]);
    expect(renderRepeats(summaries, { colour: false, width: 100 })).to.contain('\non virtual\n');
  });

  it('are a distribution of each stall and of each of its phases', () => {
    const [summary] = summariseRepeats([run('a', 20), run('b', 30), run('c', 60)]);
    const failover = summary?.windows.find((window) => window.name === 'failover');
    expect(failover?.stallSeconds).to.deep.include({ count: 3, median: 30, worst: 60, least: 20 });
    expect(failover?.phases[0]).to.deep.include({ name: 'detect', unobserved: 0 });
    const failback = summary?.windows.find((window) => window.name === 'failback');
    expect(failback?.phases.find((phase) => phase.name === 'address')).to.deep.equal({
      name: 'address',
      seconds: null,
      unobserved: 3,
    });
  });

  it('count every verdict, and leave out of the figures what could not be judged', () => {
    const starved = run('d', 600, { verdict: 'unknown' });
    const [summary] = summariseRepeats([
      run('a', 20),
      { ...recordOverBudget(), id: 'b' },
      starved,
      brokenRecord(),
    ]);
    expect(summary?.verdicts).to.deep.equal({ pass: 1, fail: 1, unknown: 2 });
    expect(summary?.broken).to.equal(1);
    expect(summary?.windows[0]?.stallSeconds).to.deep.include({ count: 2, worst: 28.412 });
  });

  it('have nothing to say when none could be judged', () => {
    const [summary] = summariseRepeats([brokenRecord(), brokenRecord()]);
    expect(summary?.windows).to.deep.equal([]);
    expect(summariseRepeats([])).to.deep.equal([]);
  });

  it('count the stalls that were still open', () => {
    const [summary] = summariseRepeats([recordWithOpenStall(), run('b', 20)]);
    expect(summary?.windows[0]?.open).to.equal(1);
  });

  it('of different settings, stacks or scenarios are not mixed', () => {
    const other = run('b', 90, { settings: { ...exampleRecord().settings, deadtime: 30 } });
    const summaries = summariseRepeats([run('a', 20), other, run('c', 20, { scenario: 'power-cut' })]);
    expect(summaries.map((summary) => summary.runs)).to.deep.equal([['a'], ['b'], ['c']]);
  });

  it('count the runs that are shorter than the timers allow', () => {
    const [summary] = summariseRepeats([predicted('a', 2), predicted('b', 30)]);
    expect(summary?.seeds).to.deep.equal([7]);
    expect(summary?.windows[0]?.surprising).to.equal(1);
  });

  it('read like the golden file: two values of a setting, one of them with a single run', () => {
    const { settings } = exampleRecord();
    const runs = [
      predicted('a', 60),
      predicted('b', 30),
      recordWithOpenStall(),
      brokenRecord(),
      run('c', 90, { settings: { ...settings, deadtime: 30 } }),
    ];
    expectGolden('repeats.txt', renderRepeats(summariseRepeats(runs), { colour: false, width: 80 }));
  });

  it('as text let no name move the cursor', () => {
    const told = renderRepeats(summariseRepeats([run('a', 20, { scenario: '\u001b[2J' })]), {
      colour: false,
      width: 80,
    });
    expect(told).not.to.contain('\u001b');
  });
});
