import { expect } from 'chai';
import { terminalLines } from '../../../../reports/document/terminal.ts';
import { differingPhases } from '../../../../reports/sweep/differing-phases.ts';
import { renderSweep, renderSweepHtml } from '../../../../reports/sweep/document.ts';
import { sweepOf } from '../../../../reports/sweep/sweep.ts';
import type { RunRecord } from '../../../../lab/results/record.ts';
import { sweptRun } from '../../../fixtures/sweep.ts';
import { readPage } from '../run/page.ts';

/** A run whose failover has these phases; null stands for an end that was not observed. */
function runWith(deadtime: number, lengths: Record<string, number | null>, changes: Partial<RunRecord> = {}) {
  const run = sweptRun(`r${deadtime}-${Object.values(lengths).join('-')}`, 26.7, { deadtime }, changes);
  const [failover = expect.fail('no window'), ...others] = run.windows;
  const [model = expect.fail('no phase')] = failover.phases;
  const phases = Object.entries(lengths).map(([name, seconds]) => ({ ...model, name, seconds }));
  return { ...run, windows: [{ ...failover, phases }, ...others] };
}

/** Returns the cells of the table in a terminal, without its title. */
function tableOf(...runs: RunRecord[]): string[][] {
  const lines = terminalLines(differingPhases(sweepOf(runs), 'failover'), { colour: false, width: 120 });
  return lines.slice(1).map((line) => line.split(/ {2,}/));
}

describe('the phases that differ in a sweep', () => {
  const absorbed = [
    runWith(2, { detect: 2, mount: 0.5, reconnect: 10.2 }),
    runWith(8, { detect: 8, mount: 1.4, reconnect: 3.3 }),
  ];

  it('show that the retries of clients have absorbed a shorter timer', () => {
    expect(tableOf(...absorbed)).to.deep.equal([
      ['deadtime', 'detect failure', 'client retries'],
      ['2', '2.0 s', '10.2 s'],
      ['8', '8.0 s', '3.3 s'],
    ]);
  });

  it('are on the terminal and on the page', () => {
    const sweep = sweepOf(absorbed);
    expect(renderSweep(sweep, { colour: false, width: 120 })).to.match(
      /Phases that differ \(medians\)\ndeadtime +detect failure +client retries\n2 +2.0 s +10.2 s\n/,
    );
    expect(readPage(renderSweepHtml(sweep)).text).to.include('Phases that differ (medians)');
  });

  it('are left out if no median differs by a second, whatever an unknown run shows', () => {
    const slowOnce = [2, 2.1, 9].map((detect) => runWith(2, { detect }));
    const unknown = runWith(9, { detect: 30 }, { verdict: 'unknown' });
    expect(tableOf(...slowOnce, runWith(8, { detect: 3 }), unknown)).to.deep.equal([]);
  });

  it('include a phase that only some combinations have', () => {
    expect(tableOf(runWith(2, { detect: 2, fence: 5 }), runWith(8, { detect: 2 })).slice(1)).to.deep.equal([
      ['2', '5.0 s'],
      ['8', '-'],
    ]);
  });

  it('do not take a phase that was not observed for a short one', () => {
    const unobserved = runWith(8, { detect: null });
    expect(tableOf(runWith(2, { detect: 2 }), unobserved)).to.deep.equal([]);
    const rows = tableOf(runWith(2, { detect: 2 }), unobserved, runWith(9, { detect: 9 }));
    expect(rows[2]).to.deep.equal(['8', 'not observed']);
  });

  it('give a wait that never ended as a lower bound', () => {
    const rows = tableOf(runWith(2, { detect: 2 }), runWith(8, { detect: 2, open: 60 }));
    expect(rows[2]).to.deep.equal(['8', '≥ 60.0 s']);
  });
});
