import { expect } from 'chai';
import { bestSaving } from '../../../lab/advice/best-saving.ts';
import { figureFor } from '../../../lab/advice/saving.ts';
import { renderTerminal } from '../../../reports/run/terminal.ts';
import { adviceRun } from '../../fixtures/stall-advice.ts';
import type { RunRecord } from '../../../lab/results/record.ts';

const shown = (record: RunRecord) =>
  renderTerminal(record, { colour: false, width: 100 }).replace(/\s+/g, ' ');

/** The run as if `--max-stall` had been given another limit. */
function withLimit(record: RunRecord, seconds: number) {
  const windows = record.windows.map((window) => ({ ...window, budget: { ...window.budget, seconds } }));
  return { ...record, windows };
}

describe('the advice on a stall', () => {
  it("promises no figure if the clients' next retry decides", () => {
    const before = adviceRun('just-after-a-retry');
    const saved =
      (before.stallSeconds ?? NaN) - (adviceRun('just-after-a-retry-advised').stallSeconds ?? NaN);
    expect(saved).to.be.closeTo(0.15, 0.01);
    expect(shown(before)).to.include(
      'token=1500 saves up to 14 s in some runs, and little or nothing in others',
    );
  });

  it('comes after the remedy for a failure, and names its risk', () => {
    expect(shown(adviceRun('just-after-a-retry'))).to.match(
      /state-stays-behind: .* To shorten it: .* Risk: a server that pauses for more than 0\.9 s/,
    );
  });

  it('is left out of a run that has failed for something else', () => {
    const text = shown(adviceRun('errors-and-a-long-stall'));
    expect(text).to.include('Start the address last').and.not.to.include('token=');
  });

  it('has a figure if portblock wakes the clients', () => {
    expect(shown(adviceRun('woken-by-portblock'))).to.include('token=1500 saves about 4 s corosync.conf');
  });

  it('is the safest value that meets the limit, and says if none does', () => {
    const record = adviceRun('woken-by-portblock');
    const changes = [15, 11.5, 5].map((limit) => bestSaving(withLimit(record, limit), false)?.advice.change);
    expect(changes).to.deep.equal(['token=1500', 'token=1000', 'token=1500']);
    expect(shown(withLimit(record, 5))).to.include('saves about 4 s, which is not enough for the limit');
  });

  for (const [leastSeconds, mostSeconds, figure] of [
    [3.2, 4.9, 4],
    [3.7, 6.7, undefined],
    [0, 10, undefined],
    [34, 47, 41],
    [30, 47, undefined],
  ] as const)
    it(`has the figure ${figure ?? 'none'} for gains from ${leastSeconds} to ${mostSeconds} s`, () => {
      expect(figureFor({ leastSeconds, mostSeconds })).to.equal(figure);
    });
});
