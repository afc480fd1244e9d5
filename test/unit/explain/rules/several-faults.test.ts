import { expect } from 'chai';
import { divideStall } from '../../../../lab/explain/divide-stall.ts';
import { phaseNameOf } from '../../../../lab/explain/phases.ts';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { drbd, event } from '../../../fakes/cluster-events.ts';
import { stalledRun, unplugged } from '../../../fakes/stalled-run.ts';

const dead = event(20, 'nfs02', 'peer-dead', 'nfs01');
const cutOff = drbd(5, 'nfs01', 'connection:Connecting');

/** Returns the phases of a stall from 10 to 40 s. */
function story(events: TimelineEvent[], open = false, settings = {}): string {
  const stall = { client: 'sv01', startMs: 10_000, endMs: 40_000, open };
  const divided = divideStall(stalledRun(events, { manager: 'other', settings }), stall);
  return divided.parts
    .map((part) => `${phaseNameOf(part, divided)} ${(part.toMs - part.fromMs) / 1000}`)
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
    const connected = drbd(0, 'nfs01', 'connection:Connected');
    const dropped = [
      event(39.5, 'nfs01', 'replication-silent', 'r0'),
      drbd(39.5, 'nfs01', 'connection:NetworkFailure'),
    ];
    const takeover = [
      dead,
      drbd(24, 'nfs02', 'connection:NetworkFailure'),
      drbd(25, 'nfs02', 'role:Primary'),
    ];
    expect(story([connected, ...takeover, ...dropped], false, { 'drbd.ping-int': 30 })).to.equal(
      'outage 29.5, reconnect 0.5',
    );
    expect(story([connected, ...dropped]), 'longer than ping-int').to.equal(
      'unexplained 18, outage 11.5, reconnect 0.5',
    );
  });

  it('does not blame the client for a takeover that nobody saw', () => {
    expect(story([unplugged, dead, event(39, 'nfs02', 'address-holder')])).to.equal(
      'detect 10, unexplained 20',
    );
    expect(story([])).to.equal('unexplained 30');
  });

  it('says that no server had current data only if the standby did not take over regardless', () => {
    expect(story([cutOff, unplugged, dead], true)).to.equal('detect 10, no-data 20');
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
      'no-data 4, detect 6, no-data 4, promote 1, serve 3, reconnect 12',
    );
  });

  it('does not guess what a server did that ran without its monitors', () => {
    const back = [event(12, 'nfs02', 'fault-injected', 'reset'), event(16, 'nfs02', 'fault-healed', 'reset')];
    expect(story([unplugged, ...back])).to.equal('unexplained 2, server-boot 4, unexplained 24');
  });

  it('does not believe that no server was up if a write was acknowledged', () => {
    expect(story([unplugged, event(10, 'nfs02', 'fault-injected', 'power-off')])).to.equal('unexplained 30');
  });
});
