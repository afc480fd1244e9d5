import { expect } from 'chai';
import { judgeNight } from '../../../../../lab/campaigns/nightly/regressions/judge-night.ts';
import type { RunSummary } from '../../../../../lab/results/run-summary.ts';
import { key, nightWith, runsOf } from './night-of.ts';

const virtual = { hostClass: 'virtual / 1000 MIPS / flush 0.05 ms', seed: 1, repeat: 1 };

function judgedWith(accepted: Partial<RunSummary> | null) {
  const before = accepted === null ? [] : runsOf('before', [13.5], { ...virtual, ...accepted });
  return judgeNight(nightWith(runsOf('tonight', [13.5], virtual), { history: new Map([[key, before]]) }));
}

describe('a night that cannot use its baseline', () => {
  it('names the other seed in virtual time', () => {
    expect(judgedWith({ seed: 99 })).to.include({
      verdict: 'first-night',
      sentence:
        'First night: 1 cell measured, without an earlier night to compare with; the baseline of 1 cell was not used, because it has another seed (99).',
    });
  });

  it('names the other kind of host, whatever the seed', () => {
    const { sentence } = judgedWith({ hostClass: 'kvm / a processor / 4 cores', seed: 99 });
    expect(sentence).to.match(/because it is from another kind of host \(kvm \/ a processor \/ 4 cores\)\.$/);
    expect(sentence).not.to.include('seed');
  });

  it('differs from a night without a baseline, and from one that uses it', () => {
    expect(judgedWith(null).sentence).to.equal(
      'First night: 1 cell measured, without an earlier night to compare with.',
    );
    expect(judgedWith({}).verdict).to.equal('unchanged');
    expect(judgedWith({}).sentence).not.to.include('baseline');
  });
});
