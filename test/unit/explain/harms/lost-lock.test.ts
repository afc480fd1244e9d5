import { expect } from 'chai';
import { lockCauseOf } from '../../../../lab/explain/harms/lost-lock.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import type { HoldingPeriod, RunRecord } from '../../../../lab/results/record.ts';
import { event } from '../../../fakes/cluster-events.ts';
import { exampleRecord } from '../../../fixtures/record.ts';

/** Returns a run in which the service moves to nfs02 after 16 s, and sv02 gets sv01's lock after 60 s. */
function runWithLostLock(overrides: Partial<RunRecord>): RunRecord {
  return exampleRecord({
    events: [],
    locks: {
      holder: 'sv01',
      contender: 'sv02',
      outcome: 'lost',
      reason: 'sv02 got the lock while sv01 held it',
      takenMs: 1000,
      lostMs: 60_000,
      releasedMs: 120_000,
      tries: [],
    },
    ...overrides,
  });
}

describe('a lock that is lost because both servers are active', () => {
  function causeWith(of: HoldingPeriod['of'], overlapEndsMs: number) {
    const tenures = [
      { of, node: 'nfs01', fromMs: 0, toMs: overlapEndsMs },
      { of, node: 'nfs02', fromMs: 16_000, toMs: 120_000 },
    ];
    return lockCauseOf(runWithLostLock({ tenures }));
  }

  it('is recognised if both are primary when it is lost', () => {
    expect(causeWith('replica', 61_000)).to.deep.equal({
      id: 'both-active',
      because: 'both servers were active',
    });
  });

  it('is not assumed if the split brain had already ended', () => {
    expect(causeWith('replica', 59_000)).to.equal(undefined);
  });

  it('is not assumed if both servers only had the address', () => {
    expect(causeWith('address', 61_000)?.id).to.equal('not-reclaimed');
  });
});

describe('a lock that is lost because its holder missed the grace period', () => {
  const graceUntil = (seconds: number) => [
    event(20, 'nfs02', 'grace-begun'),
    event(seconds, 'nfs02', 'grace-ended'),
  ];
  const connection = (seconds: number, client: string) =>
    event(seconds, 'nfs02', 'connection-accepted', client);

  function causeWith(events: TimelineEvent[], version = '4.2') {
    const inOrder = events.toSorted((a, b) => a.atMs - b.atMs);
    return lockCauseOf(runWithLostLock({ events: inOrder, settings: { 'nfs.version': version } }));
  }

  it('is recognised if only the other client connects in time', () => {
    expect(causeWith([...graceUntil(50), connection(21, 'sv02'), connection(51, 'sv01')])).to.deep.equal({
      id: 'grace-missed',
      because: 'sv01 did not reach nfs02 during its grace period of 30.0 s',
      server: 'nfs02',
    });
  });

  it('is recognised if the holder never connects', () => {
    expect(causeWith(graceUntil(50))?.id).to.equal('grace-missed');
  });

  it('is not assumed if the holder connects just in time', () => {
    expect(causeWith([...graceUntil(50), connection(49, 'sv01')])?.id).to.equal('not-reclaimed');
  });

  it('is not assumed if the server ends the grace period early', () => {
    expect(causeWith([...graceUntil(28), connection(51, 'sv01')])?.id).to.equal('not-reclaimed');
  });

  it('is not assumed for NFSv3', () => {
    expect(causeWith([...graceUntil(50), connection(51, 'sv01')], '3')?.id).to.equal('not-reclaimed');
  });
});
