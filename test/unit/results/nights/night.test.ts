import { expect } from 'chai';
import { Night, isRunOf, sameSettings } from '../../../../lab/results/nights/night.ts';
import { exampleCell } from '../../../fixtures/night-plans.ts';
import { exampleSummary } from '../../../fixtures/runs.ts';

describe('a stored night', () => {
  it('has at most a hundred parts', () => {
    const accepts = (of: number) => Night.shape.shard.safeParse({ index: 1, of }).success;
    expect([accepts(100), accepts(101), accepts(4_294_967_296)]).to.deep.equal([true, false, false]);
  });
});

describe('whether a run is one of a cell', () => {
  const cell = exampleCell('a', 'hard-halt');
  const run = exampleSummary({ stack: 'a', scenario: 'hard-halt', settings: { deadtime: 10 } });

  it('depends on stack, edition and scenario, and on settings where they are given', () => {
    expect(isRunOf(run, cell)).to.equal(true);
    expect(isRunOf(run, cell, { deadtime: 10 })).to.equal(true);
    expect(isRunOf(run, cell, { deadtime: 30 })).to.equal(false);
    for (const change of [{ stack: 'b' }, { edition: 'period' as const }, { scenario: 'link-cut' }])
      expect(isRunOf({ ...run, ...change }, cell)).to.equal(false);
  });

  it('does not depend on the order of settings', () => {
    expect(sameSettings({ a: 1, b: true }, { b: true, a: 1 })).to.equal(true);
    expect(sameSettings({ a: 1 }, { a: '1' })).to.equal(false);
    expect(sameSettings({ a: 1 }, { a: 1, b: 2 })).to.equal(false);
    expect(sameSettings({ a: 1, b: 2 }, { a: 1, c: 2 })).to.equal(false);
  });
});
