import { expect } from 'chai';
import {
  durationKeys,
  estimateOf,
  typicalSeconds,
  type MeasuredTimes,
} from '../../../../lab/campaigns/nightly/estimate.ts';
import { exampleSummary } from '../../../fixtures/runs.ts';

const cell = {
  stack: 'heartbeat-sarge',
  label: null,
  scenario: 'hard-halt',
  all: { deadtime: 10 },
};

function known(changes: Partial<MeasuredTimes>, storedMs: Record<string, number> = {}): MeasuredTimes {
  const durations = { expectedMs: (key: string) => storedMs[key] };
  return { runs: [], durations, isVirtual: false, isFrozen: () => false, ...changes };
}

const around = durationKeys.around(cell.stack);
const provision = durationKeys.provision(cell.stack);
const virtualRun = durationKeys.virtualRun(cell.stack, cell.scenario);

const run = (seconds: number, changes: Parameters<typeof exampleSummary>[0] = {}) =>
  exampleSummary({ durationMs: seconds * 1000, settings: { deadtime: 10 }, ...changes });

describe('how long a cell takes', () => {
  it('is the median of its own runs, and what restoring took', () => {
    const runs = [run(100), run(300), run(120), run(900, { settings: { deadtime: 30 } })];
    expect(estimateOf(cell, known({ runs }, { [around]: 12_000, [provision]: 80_400 }))).to.deep.equal({
      runSeconds: 132,
      provisionSeconds: 80,
      from: '3 earlier runs, last provisioning time',
    });
  });

  it('goes by the newest ten', () => {
    const runs = [
      ...Array.from({ length: 20 }, () => run(1000)),
      ...Array.from({ length: 10 }, () => run(50)),
    ];
    expect(estimateOf(cell, known({ runs }, { [around]: 0 })).runSeconds).to.equal(50);
  });

  it('is else that with other settings, else that of its scenario on other stacks', () => {
    const other = run(200, { settings: { deadtime: 30 } });
    const elsewhere = run(400, { stack: 'pacemaker-centos7' });
    expect(estimateOf(cell, known({ runs: [elsewhere, other] })).from).to.contain(
      '1 earlier run with other settings',
    );
    expect(estimateOf(cell, known({ runs: [elsewhere] })).from).to.contain('1 earlier run on other stacks');
  });

  it('is in virtual time what a run took on this host', () => {
    const runs = [run(100)];
    const { runSeconds, from } = estimateOf(cell, known({ runs, isVirtual: true }, { [virtualRun]: 42_400 }));
    expect([runSeconds, from]).to.deep.equal([42, 'last run, typical provisioning time']);
  });

  it('does not follow from runs that broke, and is else what is usual', () => {
    const runs = [run(3, { broken: 'the fabric died' }), run(0)];
    const { runSeconds, provisionSeconds, from } = estimateOf(cell, known({ runs }));
    expect({ runSeconds, provisionSeconds }).to.deep.equal(typicalSeconds(cell));
    expect(from).to.equal('typical times, typical provisioning time');
    expect(typicalSeconds({ scenario: 'toString' }).runSeconds).to.equal(150);
  });

  it('counts no provisioning where the lab is frozen already', () => {
    const estimate = estimateOf(cell, known({ isFrozen: () => true }, { [provision]: 80_000 }));
    expect(estimate.provisionSeconds).to.equal(0);
    expect(estimate.from).to.contain('lab already built');
  });
});
