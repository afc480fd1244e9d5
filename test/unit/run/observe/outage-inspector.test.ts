import { expect } from 'chai';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { watchCluster } from '../../../../lab/run/observe/cluster-watch.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import { watchForOutages } from '../../../../lab/run/observe/outage-inspector.ts';
import { labClock, setLabClock } from '../../../../lab/util/time/lab-clock.ts';
import { pause } from '../../../../lab/util/time/wait.ts';
import { drbd, event, healthy, restarts } from '../../../fakes/cluster-events.ts';

/** Times are in seconds. */
interface Script {
  events?: readonly TimelineEvent[];
  /** The periods in which the client gets no acknowledgement. */
  stalls?: readonly (readonly [from: number, to: number])[];
  isAway?: boolean;
  repairsAt?: readonly number[];
  endsAt?: number;
}

/** Runs the inspector on a clock that jumps from timer to timer. An inspection takes 2 s. */
async function run({ events = [], stalls = [], isAway = false, repairsAt = [], endsAt = 300 }: Script) {
  let nowMs = 0;
  const timers = new Set<{ atMs: number; act: () => void }>();
  const restore = setLabClock({
    nowMs: () => nowMs,
    after: (ms, act) => {
      const timer = { atMs: nowMs + ms, act };
      timers.add(timer);
      return () => timers.delete(timer);
    },
  });
  const journal = startJournal();
  for (const each of [...healthy, ...events])
    labClock.after(each.atMs, () => {
      journal.note(each);
    });
  const writer = {
    away: isAway,
    get lastAcknowledgedMs() {
      const [from] = stalls.find(([first, last]) => 1000 * first <= nowMs && nowMs < 1000 * last) ?? [];
      return from === undefined ? nowMs : 1000 * from;
    },
  };
  const log: string[] = [];
  const inspector = watchForOutages({
    watch: watchCluster(journal, ['nfs01', 'nfs02'], undefined),
    writers: [writer],
    signal: new AbortController().signal,
    inspect: async (skipped, signal) => {
      log.push([`inspect at ${nowMs / 1000}`, ...skipped].join(' without '));
      await pause(2000, signal);
      return { machines: {}, notKnown: { machines: {} }, proofs: [] };
    },
  });
  for (const seconds of repairsAt)
    labClock.after(
      1000 * seconds,
      () => void inspector.beforeRepair().then(() => log.push(`repair at ${nowMs / 1000}`)),
    );
  try {
    for (;;) {
      await new Promise(setImmediate);
      const [next] = [...timers].sort((a, b) => a.atMs - b.atMs);
      if (next === undefined || next.atMs > 1000 * endsAt) break;
      timers.delete(next);
      nowMs = next.atMs;
      next.act();
    }
    await inspector.stop();
  } finally {
    restore();
  }
  return { log, kept: inspector.inspections.map(({ atMs }) => atMs / 1000) };
}

const fault = (name: string): TimelineEvent => event(10, 'nfs01', 'fault-injected', name);
const declaredDead = (seconds: number): TimelineEvent => event(seconds, 'nfs02', 'peer-dead', 'nfs01');
const takeover = (seconds: number): TimelineEvent[] => [
  declaredDead(seconds),
  drbd(seconds + 1, 'nfs02', 'role:Primary'),
  event(seconds + 2, 'nfs02', 'serving'),
];
const never = { log: [], kept: [] };
const forever = [[10, Infinity]] as const;

describe('the inspector of outages', () => {
  it('leaves a healthy cluster alone, even before a repair', async () => {
    expect(await run({ repairsAt: [100] })).to.deep.equal({ log: ['repair at 100'], kept: [] });
  });

  for (const name of ['power-off', 'freeze'])
    it(`leaves a clean takeover alone that begins 30 s after the fault ${name}`, async () => {
      expect(await run({ events: [fault(name), ...takeover(40)], stalls: [[10, 50]] })).to.deep.equal(never);
    });

  it('waits for a monitor to find a fault on a running server', async () => {
    const events = [fault('kill-process'), event(40, 'nfs01', 'resource-failed', 'nfs')];
    expect(await run({ events, stalls: [[10, 45]] })).to.deep.equal(never);
  });

  it('does not take a client that is away for an outage', async () => {
    expect(await run({ stalls: forever, isAway: true })).to.deep.equal(never);
  });

  it('inspects the running machines once, 15 s after the cluster last acted', async () => {
    expect(
      await run({ events: [fault('power-off'), declaredDead(20)], stalls: forever, repairsAt: [100] }),
    ).to.deep.equal({
      log: ['inspect at 35 without nfs01', 'repair at 100'],
      kept: [35],
    });
  });

  it('does not wait for keepalived to declare a server dead', async () => {
    const events = [
      fault('power-off'),
      event(13, 'nfs02', 'address-added', '10.0.0.50'),
      drbd(14, 'nfs02', 'connection:Connecting'),
      drbd(14, 'nfs02', 'role:Primary'),
    ];
    expect((await run({ events, stalls: forever })).kept).to.deep.equal([29]);
  });

  it('gives an action 50 s', async () => {
    const events = [event(12, 'nfs02', 'resource-starting', 'fs')];
    expect((await run({ events, stalls: forever })).kept).to.deep.equal([62]);
  });

  it('inspects two active servers although the client writes', async () => {
    expect(
      (await run({ events: [fault('partition'), drbd(20, 'nfs02', 'role:Primary')] })).kept,
    ).to.deep.equal([35]);
  });

  it('holds up every repair until an outage that has not come to rest is inspected', async () => {
    expect(await run({ events: [fault('power-off')], stalls: forever, repairsAt: [30, 30] })).to.deep.equal({
      log: ['inspect at 30 without nfs01', 'repair at 32', 'repair at 32'],
      kept: [30],
    });
  });

  it('holds up a repair until the inspection that is under way has ended', async () => {
    expect(await run({ stalls: forever, repairsAt: [26] })).to.deep.equal({
      log: ['inspect at 25', 'repair at 27'],
      kept: [25],
    });
  });

  it('discards an inspection during which the cluster acted, and takes another', async () => {
    expect(
      await run({ events: [event(26, 'nfs01', 'resource-stopped', 'fs')], stalls: forever }),
    ).to.deep.equal({
      log: ['inspect at 25', 'inspect at 41'],
      kept: [41],
    });
  });

  it('inspects a cluster that never comes to rest before its repair', async () => {
    const events = restarts(40, { from: 10, every: 1 });
    expect(await run({ events, stalls: forever, repairsAt: [45], endsAt: 49 })).to.deep.equal({
      log: ['inspect at 45', 'repair at 47'],
      kept: [45],
    });
  });

  it('inspects three outages, and then only the one that lasts until the repair', async () => {
    const stalls = [10, 60, 110, 160, 210].map((from) => [from, from + 40] as const);
    expect((await run({ stalls, repairsAt: [240] })).kept).to.deep.equal([25, 75, 125, 240]);
  });

  it('abandons an inspection when it is stopped', async () => {
    expect(await run({ stalls: forever, endsAt: 26 })).to.deep.equal({ log: ['inspect at 25'], kept: [] });
  });
});

describe('the inspection of an action that is stuck', () => {
  const stop = event(10, 'nfs01', 'resource-stopping', 'fs');
  const saying = (text: string): TimelineEvent[] =>
    [11, 12, 13, 14].map((seconds) => event(seconds, 'nfs01', 'log', undefined, `Filesystem(fs): ${text}`));
  const stopped = [event(10, 'nfs01', 'unmounted', 'drbd0'), stop];

  it('comes after 5 s, if the same problem is logged again and again', async () => {
    const events = [...stopped, ...saying("ERROR: Couldn't unmount /srv")];
    expect((await run({ events, stalls: [[10, 30]] })).kept).to.deep.equal([15]);
  });

  it('does not come early for an action that is only slow', async () => {
    const events = [...stopped, ...saying('INFO: flushing')];
    expect((await run({ events, stalls: [[10, 30]] })).kept).to.deep.equal([]);
  });
});
