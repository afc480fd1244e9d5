import { expect } from 'chai';
import { hasEnded, loopIn, loopInWords } from '../../../../lab/explain/loops/loops.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { event, restarts } from '../../../fakes/cluster-events.ts';

const words = (...given: Parameters<typeof loopIn>) => {
  const loop = loopIn(...given);
  return loop && loopInWords(loop);
};
const inOrder = (events: TimelineEvent[]) => events.toSorted((a, b) => a.atMs - b.atMs);
const every = (seconds: number, rounds: number, make: (at: number) => TimelineEvent[]) =>
  Array.from({ length: rounds }, (_, n) => make(n * seconds)).flat();

describe('a loop of a cluster', () => {
  it('names the resource that fails, how often it starts, and the reason of its agent', () => {
    expect(words(restarts(19))).to.equal(
      'nfs02 has started share 18 times, once every 0.6 s; each time, nfs02 logged “exportfs(share): /srv not exported to sv02”',
    );
  });

  it('needs ten rounds in 10 s, or five in a minute, after the first one', () => {
    const isLoop = (rounds: number, seconds: number) =>
      loopIn(restarts(rounds, { every: seconds })) !== undefined;
    expect([isLoop(18, 0.6), isLoop(19, 0.6)]).to.deep.equal([false, true]);
    expect([isLoop(10, 2), isLoop(11, 2)]).to.deep.equal([false, true]);
    expect([isLoop(5, 20), isLoop(6, 20)]).to.deep.equal([false, true]);
  });

  it('is none while the cluster manager may still give up', () => {
    const isLoop = (rounds: number, resource: number) =>
      loopIn(restarts(rounds), { resource, fencing: 0 }) !== undefined;
    expect([isLoop(31, 30), isLoop(32, 30), isLoop(32, 1000)]).to.deep.equal([false, true, true]);
  });

  it('is none for the ten attempts of Pacemaker to fence, but for more', () => {
    const attempts = (rounds: number) =>
      every(6, rounds, (at) => [event(at, 'nfs02', 'fence-failed', 'nfs01')]);
    const limits = { resource: 0, fencing: 10 };
    expect(words(attempts(10), limits)).to.equal(undefined);
    expect(words(attempts(12), limits)).to.equal(
      'fencing of nfs01 has failed 11 times, once every 6.0 s; lab found no reason in the logs',
    );
  });

  it('ends when the cluster does something new', () => {
    expect(words(inOrder([...restarts(30), event(15, 'nfs02', 'peer-active', 'nfs01')]))).to.equal(undefined);
  });

  it('ends when its next round is long overdue', () => {
    const loop = loopIn(restarts(19)) ?? expect.fail('no loop');
    expect([16_000, 17_000].map((ms) => hasEnded(loop, ms))).to.deep.equal([false, true]);
  });

  it('does not quote an error that was logged in only some rounds', () => {
    const silent = restarts(19).filter(({ text }) => !text.includes('ERROR'));
    const errors = [5, 6].map((at) => event(at, 'nfs02', 'log', undefined, 'exportfs(share): ERROR: busy'));
    expect(words(inOrder([...silent, ...errors]))).to.match(/; lab found no reason in the logs$/);
  });

  it('interrupts the service only if each round takes away something that clients need', () => {
    const interrupts = (withAddress: boolean) => loopIn(restarts(19, { withAddress }))?.interruptsService;
    expect([true, false].map(interrupts)).to.deep.equal([true, false]);
  });

  it('is none if heartbeat runs one script for many addresses', () => {
    const starts = every(1, 30, (at) => [
      event(
        at,
        'nfs02',
        'resource-starting',
        'IPaddr',
        `Running /etc/ha.d/resource.d/IPaddr 10.0.0.${at} start`,
      ),
    ]);
    expect(words(starts)).to.equal(undefined);
  });

  it('is found in a keepalived that wins and loses the election', () => {
    const elections = every(3, 12, (at) => [
      event(at, 'web1', 'became-master'),
      event(at + 1, 'web1', 'became-backup'),
    ]);
    expect(words(elections)).to.match(/^web1 has become the master 11 times, once every 3\.0 s/);
  });

  it('is found in servers that fence each other, when one has been fenced three times', () => {
    const inTurn = (rounds: number) =>
      every(80, rounds, (at) => [event(at, 'a', 'fenced', 'b'), event(at + 40, 'b', 'fenced', 'a')]);
    expect(words(inTurn(2))).to.equal(undefined);
    expect(words(inTurn(3))).to.match(/^b has been fenced 3 times, once every 80\.0 s/);
  });

  it('explains a fencing only with a failed operation, and not with what every boot logs', () => {
    const probe = 'nfsserver(nfsd): ERROR: nfs-mountd is not running';
    const failure = 'error: Result of start operation for nfsd on b: Timed Out after 200ms';
    const rounds = every(70, 3, (at) => [
      event(at, 'b', 'manager-started'),
      event(at + 1, 'b', 'log', undefined, probe),
      event(at + 2, 'b', 'resource-failed', 'nfsd', failure),
      event(at + 5, 'a', 'fenced', 'b'),
    ]);
    expect(words(rounds)).to.match(/; each time, b logged “.*start operation for nfsd on b: Timed Out/);
    const withoutFailure = rounds.filter(({ kind }) => kind !== 'resource-failed');
    expect(words(withoutFailure)).to.match(/; lab found no reason in the logs$/);
  });

  it('is none if one fencing uses three devices', () => {
    expect(words(every(2, 3, (at) => [event(at, 'a', 'fenced', 'b')]))).to.equal(undefined);
  });
});
