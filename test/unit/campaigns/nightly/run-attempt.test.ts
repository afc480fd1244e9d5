import { expect } from 'chai';
import { durationKeys } from '../../../../lab/campaigns/nightly/estimate.ts';
import type { Durations } from '../../../../lab/util/time/step-durations.ts';
import { rememberTimes, resultOf } from '../../../../lab/campaigns/nightly/run-prepared.ts';
import { brokenRecord } from '../../../fixtures/bad-records.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

describe('what the engine of a night is told of a record', () => {
  it('has its verdict, stall and kind of host', () => {
    const record = exampleRecord({ host: { cpu: 'A processor', cores: '2' } });
    expect(resultOf(record)).to.deep.equal({
      run: record.id,
      outcome: 'measured',
      verdict: 'pass',
      stallSeconds: record.stallSeconds,
      hostClass: 'tcg / A processor / 2 cores',
      isLabBroken: false,
      why: null,
    });
  });

  it('says why it failed, or why it is worth nothing', () => {
    const checks = [
      { name: 'stall-within-budget', verdict: 'fail' as const, message: 'it took 60 s' },
      { name: 'measurement-sound', verdict: 'unknown' as const, message: 'the host was starved' },
    ];
    expect(resultOf(exampleRecord({ verdict: 'fail', checks })).why).to.equal('it took 60 s');
    const starved = resultOf(exampleRecord({ verdict: 'unknown', checks: checks.reverse() }));
    expect([starved.outcome, starved.why]).to.deep.equal(['infrastructure', 'the host was starved']);
  });

  it('tells a rig that broke on a lab that was up from a lab that never was', () => {
    const broke = resultOf(brokenRecord('the fabric died\nand more'));
    expect([broke.outcome, broke.hostClass !== null, broke.why]).to.deep.equal([
      'infrastructure',
      true,
      'the fabric died',
    ]);
    const never = resultOf({ ...brokenRecord('no memory'), accelerator: 'none' });
    expect(never.hostClass).to.equal(null);
  });
});

describe('the times of a night', () => {
  function durations(known: Record<string, number> = {}): Durations & { learnt: Record<string, number> } {
    const learnt: Record<string, number> = {};
    return {
      learnt,
      expectedMs: (path) => known[path],
      remember: (path, ms) => (learnt[path] = ms),
      save: () => undefined,
    };
  }

  it('are those around a run, where nothing was provisioned', () => {
    const kept = durations();
    rememberTimes(kept, { name: 'a' }, [undefined, 'wait-for-lab'], 9000);
    expect(kept.learnt).to.deep.equal({ 'nightly > around a run of a': 9000 });
  });

  it('are in virtual time those of the whole run, by its scenario', () => {
    const kept = durations();
    rememberTimes(kept, { name: 'a' }, [], 9000, durationKeys.virtualRun('a', 'link-cut'));
    expect(kept.learnt).to.deep.equal({ 'nightly > run link-cut on a in virtual time': 9000 });
  });

  it('are else those of provisioning, without what is around each run', () => {
    const kept = durations({ 'nightly > around a run of a': 9000 });
    rememberTimes(kept, { name: 'a' }, ['provision'], 90_000);
    expect(kept.learnt).to.deep.equal({ 'nightly > provision a': 81_000 });
  });
});
