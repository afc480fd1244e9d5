import { expect } from 'chai';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { serversInWords } from '../../../../lab/results/state/cluster-state.ts';
import { historyOf } from '../../../../lab/explain/history/history.ts';
import { secondsWithoutSafeServer } from '../../../../lab/explain/history/owed-service.ts';
import { drbd, event, healthy } from '../../../fakes/cluster-events.ts';

const runOf = (...events: TimelineEvent[]) => ({ events: [...healthy, ...events], faults: [] });
const stall = { client: 'sv01', startMs: 10_000, endMs: 40_000, seconds: 30, open: false };
const unplugged = event(10, 'nfs01', 'fault-injected', 'power-off');
const dead = event(20, 'nfs02', 'peer-dead', 'nfs01');
const cutOff = drbd(5, 'nfs01', 'connection:Connecting');

describe('the time in which no server could have served safely', () => {
  const seconds = (...events: TimelineEvent[]) =>
    secondsWithoutSafeServer(historyOf(runOf(...events)), stall);

  it('is none of a usual takeover, and all of one with an old standby', () => {
    expect(seconds(unplugged, dead)).to.equal(0);
    expect(seconds(cutOff, unplugged, dead)).to.equal(30);
  });

  it('is none while the only current server is down because the cluster has fenced it', () => {
    const fenced = event(10, 'nfs02', 'fenced', 'nfs01');
    expect(seconds(cutOff, fenced)).to.equal(0);
    expect(seconds(cutOff, unplugged, { ...fenced, atMs: 12_000 }), 'it was down already').to.equal(30);
    expect(seconds(cutOff, fenced, { ...unplugged, atMs: 30_000 }), 'a fault keeps it down').to.equal(10);
  });

  it('is none if the replicas parted after the last write, or after a split brain', () => {
    expect(
      seconds(drbd(12, 'nfs01', 'connection:Connecting'), event(13, 'nfs01', 'fault-injected', 'power-off')),
    ).to.equal(0);
    expect(
      seconds(cutOff, drbd(6, 'nfs02', 'connection:Connecting'), drbd(7, 'nfs02', 'role:Primary')),
    ).to.equal(0);
  });
});

describe('the state of a server', () => {
  const last = (...events: TimelineEvent[]) =>
    serversInWords(historyOf(runOf(...events)).at(-1)?.state ?? { servers: {} });

  it('stays down until the fault that took it down is healed', () => {
    const cut = [unplugged, event(11, 'nfs01', 'fault-injected', 'port-cut')];
    expect(
      last(...cut, event(12, 'nfs01', 'fault-lifted', 'port-cut'), event(13, 'nfs02', 'fenced', 'nfs01')),
    ).to.match(/^nfs01: down/);
    expect(last(...cut, event(12, 'nfs01', 'fault-lifted', 'power-off'))).to.match(/^nfs01: booting/);
  });

  it('is down after a halt that came later than its last frame', () => {
    const halted = [
      event(9, 'nfs02', 'node-lost', 'nfs02'),
      event(10, 'nfs02', 'fault-injected', 'halt'),
      event(13, 'nfs02', 'fault-proven'),
    ];
    expect(last(...halted)).to.equal('nfs01: active; nfs02: down');
  });
});

describe('two disks that fail one after the other', () => {
  it('leave no safe server until the second is back, which has every write', () => {
    const events = [
      ...healthy,
      drbd(5, 'nfs01', 'disk:Diskless'),
      drbd(10, 'nfs02', 'disk:Diskless'),
      drbd(20, 'nfs02', 'disk:UpToDate'),
    ];
    expect(secondsWithoutSafeServer(historyOf({ events }), { startMs: 11_000, endMs: 30_000 })).to.equal(9);
  });
});
