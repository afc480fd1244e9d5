import { expect } from 'chai';
import { explainStall } from '../../../../lab/run/analysis/explain-stall.ts';
import { markersOf } from '../../../../lab/run/analysis/window-markers.ts';
import type { TimelineEvent } from '../../../../lab/results/timeline.ts';
import { phase } from '../../../../lab/stack/phase-marker.ts';
import { serversInWords } from '../../../../lab/results/state/cluster-state.ts';
import { historyOf } from '../../../../lab/results/state/history.ts';
import { secondsWithoutSafeServer } from '../../../../lab/results/state/owed-service.ts';
import { drbd, event, healthy } from '../../../fakes/cluster-events.ts';

const runOf = (...events: TimelineEvent[]) => ({ events: [...healthy, ...events], faults: [] });
const stall = { client: 'sv01', startMs: 10_000, endMs: 40_000, seconds: 30, open: false };
const unplugged = event(10, 'nfs01', 'fault-injected', 'power-off');
const dead = event(20, 'nfs02', 'peer-dead', 'nfs01');
const cutOff = drbd(5, 'nfs01', 'connection:Connecting');

function story(events: TimelineEvent[], open = false): string {
  const run = runOf(...events);
  const takeover = { cause: 'node-lost', from: 'nfs01', to: 'nfs02', emulated: false } as const;
  const window = { name: '', title: '', from: 'nfs01', cause: 'node-lost', takeover } as const;
  const phasesOf = ({ to: on }: { to: string }) => [
    phase('detect', { on }),
    phase('promote', { on }),
    phase('serve', { on }),
    phase('reconnect'),
  ];
  const evidence = { events: run.events, history: historyOf(run), governedBy: {} };
  return explainStall(
    { ...stall, open },
    { ...evidence, markersOf: (episode) => markersOf(window, episode, run.events, phasesOf) },
  )
    .flatMap(({ name, seconds }) => (seconds === null ? [] : `${name} ${seconds}`))
    .join(', ');
}

describe('the explanation of a stall', () => {
  it('follows the server that took over, also a third one', () => {
    const third = [
      event(20, 'nfs03', 'peer-dead', 'nfs01'),
      drbd(25, 'nfs03', 'role:Primary'),
      event(28, 'nfs03', 'serving'),
    ];
    expect(story([drbd(0, 'nfs03', 'role:Secondary'), unplugged, ...third])).to.equal(
      'detect 10, promote 5, serve 3, reconnect 12',
    );
  });

  it('does not blame the takeover if the old server answered as soon as DRBD dropped its peer', () => {
    const split = [
      dead,
      drbd(24, 'nfs02', 'connection:NetworkFailure'),
      drbd(25, 'nfs02', 'role:Primary'),
      drbd(39.5, 'nfs01', 'connection:NetworkFailure'),
    ];
    expect(story([...split, event(39.6, 'nfs01', 'first-reply', 'sv01')])).to.match(
      /^outage 29.5, reconnect/,
    );
    const restart = [
      event(39, 'nfs01', 'serving'),
      ...split.slice(-1),
      event(39.6, 'nfs01', 'first-reply', 'sv01'),
    ];
    expect(story(restart), 'only one primary').to.equal('unexplained 30');
    expect(story([...split, event(39.6, 'nfs02', 'first-reply', 'sv01')])).to.match(/^detect 10, promote 5/);
  });

  it('does not blame the client for a takeover that nobody saw', () => {
    expect(story([unplugged, dead, event(39, 'nfs02', 'address-holder')])).to.equal(
      'detect 10, unexplained 20',
    );
    expect(story([])).to.equal('unexplained 30');
  });

  it('says that no server had current data only if the standby did not take over regardless', () => {
    expect(story([cutOff, unplugged, dead], true)).to.equal('detect 10, no-data 20, open 0');
    const anyway = [drbd(25, 'nfs02', 'role:Primary'), event(28, 'nfs02', 'serving')];
    expect(story([cutOff, unplugged, dead, ...anyway])).to.equal(
      'detect 10, promote 5, serve 3, reconnect 12',
    );
  });

  it('counts the detection from when a primary without data was lost', () => {
    const diskless = [
      drbd(9, 'nfs01', 'disk:Diskless'),
      drbd(9, 'nfs01', 'peer-disk:Failed'),
      drbd(9, 'nfs02', 'disk:Failed'),
    ];
    const lost = [...diskless, event(14, 'nfs01', 'fault-injected', 'power-off')];
    const diskAt = (seconds: number) => drbd(seconds, 'nfs02', 'disk:UpToDate');
    const takeover = [drbd(25, 'nfs02', 'role:Primary'), event(28, 'nfs02', 'serving')];
    expect(story([...lost, diskAt(14), dead, ...takeover])).to.equal(
      'no-data 4, detect 6, promote 5, serve 3, reconnect 12',
    );
    expect(story([...lost, dead, diskAt(24), ...takeover])).to.equal(
      'no-data 14, promote 1, serve 3, reconnect 12',
    );
  });

  it('does not guess what a server did that ran without its monitors', () => {
    const back = [event(12, 'nfs02', 'fault-injected', 'reset'), event(16, 'nfs02', 'fault-healed', 'reset')];
    expect(story([unplugged, ...back])).to.equal('detect 2, server-boot 4, unexplained 24');
  });

  it('does not believe that no server was up if a write was acknowledged', () => {
    expect(story([unplugged, event(10, 'nfs02', 'fault-injected', 'power-off')])).to.equal('unexplained 30');
  });
});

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
