import { expect } from 'chai';
import { takeoverSeen } from '../../../../lab/run/analysis/observed-takeover.ts';
import type { TimelineEvent } from '../../../../lab/results/timeline.ts';

const expected = { cause: 'planned', from: 'nfs01', to: 'nfs02', emulated: true } as const;
const back = { ...expected, from: 'nfs02', to: 'nfs01' };
const lost = { ...expected, cause: 'node-lost' } as const;
const stall = { startMs: 5000, endMs: 30_000, open: false };
const open = { ...stall, open: true };

function event(atMs: number, kind: TimelineEvent['kind'], node: string): TimelineEvent {
  return { atMs, uncertaintyMs: 1, source: 'cluster', node, kind, text: kind };
}
const taken = event(20_000, 'address-holder', 'nfs02');
const dead = event(9000, 'peer-dead', 'nfs02');

describe('a service that was to stay', () => {
  it('stayed where neither replica nor address went anywhere', () => {
    for (const events of [[], [dead], [event(10_000, 'address-holder', 'sv01')]])
      for (const each of [stall, open])
        expect(takeoverSeen(events, each, 'none', expected)).to.equal(undefined);
  });

  it('was taken by its peer, which had called it dead or not', () => {
    expect(takeoverSeen([dead, taken], stall, 'none', expected)).to.deep.equal(lost);
    const other = event(9000, 'peer-dead', 'nfs01');
    expect(takeoverSeen([other, taken], stall, 'none', expected)).to.deep.equal(expected);
    expect(takeoverSeen([event(20_000, 'promoted', 'nfs02')], stall, 'none', expected)).to.deep.equal(
      expected,
    );
  });

  it('stayed if its peer only claimed the address, while it waited for the replica', () => {
    const events = [
      dead,
      taken,
      event(29_000, 'replication-silent', 'nfs01'),
      event(29_001, 'address-holder', 'nfs01'),
    ];
    expect(takeoverSeen(events, stall, 'none', expected)).to.equal(undefined);
    expect(
      takeoverSeen([...events, event(29_500, 'promoted', 'nfs01')], stall, 'none', expected),
    ).to.deep.equal(back);
  });

  it('came back from its peer', () => {
    expect(takeoverSeen([event(20_000, 'promoted', 'nfs01')], stall, 'none', expected)).to.deep.equal(back);
  });

  it('was started again where it was, after both had it', () => {
    const again = event(25_000, 'mounted', 'nfs01');
    expect(takeoverSeen([again], stall, 'none', expected)).to.deep.equal(back);
    expect(takeoverSeen([again, taken], stall, 'none', expected)).to.deep.equal(back);
    expect(takeoverSeen([taken, event(10_000, 'serving', 'nfs01')], stall, 'none', expected)).to.deep.equal(
      expected,
    );
  });

  it('is not cut by what came before the stall, or when that was over', () => {
    for (const atMs of [4998, 30_001])
      expect(takeoverSeen([event(atMs, 'serving', 'nfs01')], stall, 'none', expected)).to.equal(undefined);
  });
});

describe('a service that was to move', () => {
  it('moved, for the reason for which it was to', () => {
    expect(takeoverSeen([dead, taken], stall, 'node-lost', lost)).to.deep.equal(lost);
    expect(takeoverSeen([dead, taken], stall, 'planned', expected)).to.deep.equal(expected);
  });

  it('stayed, where the stall was over before its peer had anything', () => {
    for (const events of [[dead], [event(30_001, 'promoted', 'nfs02')]])
      expect(takeoverSeen(events, stall, 'node-lost', lost)).to.equal(undefined);
  });

  it('is waited for as long as nobody writes', () => {
    expect(takeoverSeen([dead], open, 'node-lost', lost)).to.deep.equal(lost);
    expect(takeoverSeen([], open, 'planned', expected)).to.deep.equal(expected);
  });

  it('waited for a server that restarted its cluster manager, in the stall and nowhere else', () => {
    const restart = event(10_000, 'manager-restarting', 'nfs02');
    const seen = (...events: TimelineEvent[]): unknown =>
      takeoverSeen([...events, taken], stall, 'planned', expected);
    expect(seen(restart)).to.deep.equal({ ...expected, restarts: true });
    expect(seen({ ...restart, node: 'nfs01' }, { ...restart, atMs: 4000 })).to.deep.equal(expected);
    expect(takeoverSeen([restart, taken], stall, 'node-lost', lost)).to.deep.equal(lost);
  });

  it('was given up by the server that took it, unless that started it after all', () => {
    const address = event(9000, 'address-holder', 'nfs02');
    const refused = event(12_000, 'takeover-failed', 'nfs02');
    const returned = event(28_000, 'address-holder', 'nfs01');
    const seen = (...events: TimelineEvent[]): unknown => takeoverSeen(events, stall, 'node-lost', lost);
    expect(seen(address, refused, returned)).to.deep.equal({ ...lost, failed: true });
    expect(seen(address, refused, event(20_000, 'mounted', 'nfs02'))).to.deep.equal(lost);
    expect(seen(address, { ...refused, atMs: 4000 }, returned)).to.deep.equal(lost);
    expect(seen(address, { ...refused, node: 'nfs01' }, returned)).to.deep.equal(lost);
  });

  it('went the other way, on purpose; a lost server does not', () => {
    const returned = event(20_000, 'address-holder', 'nfs01');
    expect(takeoverSeen([returned], stall, 'planned', expected)).to.deep.equal(back);
    expect(takeoverSeen([returned], stall, 'node-lost', lost)).to.deep.equal(lost);
  });
});
