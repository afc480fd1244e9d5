import { expect } from 'chai';
import type { TimelineEvent } from '../../../../lab/results/events/timeline.ts';
import { startJournal } from '../../../../lab/run/observe/journal.ts';
import { openStage } from '../../../../lab/run/stage/stage.ts';
import type { Stage } from '../../../../lab/scenario.ts';
import type { Stack } from '../../../../lab/stack.ts';
import { ClientsBlockedError, NotRecoveredError } from '../../../../lab/util/errors.ts';
import { labClock, setLabClock } from '../../../../lab/util/time/lab-clock.ts';
import { silent } from '../../../../lab/util/progress.ts';
import { drbd, event, healthy, restarts } from '../../../fakes/cluster-events.ts';
import { fakeLab } from '../../../fakes/lab.ts';
import { fakeManager, fakeSpec, fakeStack } from '../../../fakes/stack.ts';

const waits = {
  quietMs: 20_000,
  faultyMs: 50_000,
  startMs: 80_000,
  retryMs: { resource: [100_000, 900_000], fencing: [200_000] },
  governedBy: {},
};
const limit = { timeoutMs: 600_000 };

/** Runs a wait on a clock that jumps from timer to timer. nfs02 is active from `activeFrom` seconds on. */
async function run(
  events: readonly TimelineEvent[],
  wait: (stage: Stage) => Promise<unknown>,
  {
    activeFrom = Infinity,
    stack = {},
    onConsole,
  }: { activeFrom?: number; onConsole?: TimelineEvent; stack?: Partial<Stack> } = {},
) {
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
  const looks: number[] = [];
  const active = () =>
    Promise.resolve([looks.push(nowMs / 1000) > 0 && nowMs >= 1000 * activeFrom ? 'nfs02' : 'nfs01']);
  const { lab } = fakeLab();
  const { spec, remove } = fakeSpec(lab, fakeStack({ active, waits: () => waits, ...stack }));
  const journal = startJournal();
  for (const each of events)
    if (each.atMs === 0) journal.note(each);
    else
      labClock.after(each.atMs, () => {
        journal.note(each);
      });
  const notes: string[] = [];
  const writer = { client: 'sv01', acknowledged: 0, ended: false, away: false };
  const parts = {
    spec,
    lab,
    journal,
    writers: [writer],
    noteCrashes: () => {
      if (onConsole) journal.note(onConsole);
    },
    observers: { leave: () => undefined, rejoin: () => Promise.resolve() },
    progress: { ...silent, note: (text: string) => notes.push(text) },
  };
  const { stage } = openStage({ ...parts, signal: new AbortController().signal } as unknown as Parameters<
    typeof openStage
  >[0]);
  const outcome: { value?: unknown; seconds?: number } = {};
  void wait(stage)
    .catch((error: unknown) => error)
    .then((value) => Object.assign(outcome, { value, seconds: nowMs / 1000 }));
  for (;;) {
    await new Promise(setImmediate);
    if (outcome.seconds !== undefined) break;
    const next = [...timers].reduce((a, b) => (b.atMs < a.atMs ? b : a));
    timers.delete(next);
    nowMs = next.atMs;
    next.act();
  }
  restore();
  remove();
  return { ...outcome, looks, notes, steps: journal.events.map(({ text }) => text) };
}

const move = [
  ...healthy,
  drbd(11, 'nfs01', 'role:Secondary'),
  drbd(12.3, 'nfs02', 'role:Primary'),
  event(13.5, 'nfs02', 'serving'),
];
const onSecond = (stage: Stage) => stage.serviceOn('nfs02', limit);

describe('a wait for the cluster', () => {
  it('ends at the moment of the event, and does not ask the servers every second', async () => {
    const { value, seconds, looks } = await run(move, onSecond, { activeFrom: 13.5 });
    expect({ value, seconds, looks }).to.deep.equal({ value: undefined, seconds: 13.5, looks: [0, 5, 13.5] });
  });

  it('believes the servers rather than the events', async () => {
    expect((await run(move, onSecond, { activeFrom: 14 })).seconds).to.equal(14.5);
    expect((await run(move, onSecond)).value).to.be.instanceOf(NotRecoveredError);
    expect((await run(healthy, onSecond, { activeFrom: 7 })).value).to.equal(undefined);
  });

  it('asks every second if a server reports nothing', async () => {
    expect((await run(healthy.slice(0, 1), onSecond, { activeFrom: 3 })).looks).to.deep.equal([0, 1, 2, 3]);
  });

  it('is settled when the server has stayed active for 10 s', async () => {
    expect(await run(healthy, (stage) => stage.settled(limit))).to.include({ value: 'nfs01', seconds: 10 });
  });

  it('is neither settled nor at rest before a delayed failback is due', async () => {
    const timeouts = () => ({ takeoverMs: 30_000, redundancyMs: 1, failbackMs: 30_000 });
    const stack = {
      timeouts,
      waits: () => ({ ...waits, failback: { server: 'nfs02', afterReturnMs: 90_000 } }),
    };
    const returned = [...healthy, event(0, 'nfs02', 'manager-started')];
    const settled = (stage: Stage) => stage.settled();
    expect(await run(returned, settled, { stack, activeFrom: 90 })).to.include({ value: 'nfs02' });
    expect((await run(returned, (stage) => stage.rest(), { stack })).seconds).to.equal(105);
    expect((await run(healthy, settled, { stack })).seconds, 'no server has returned').to.equal(10);
    const late = [...returned, event(5, 'nfs02', 'became-backup')];
    expect((await run(late, (stage) => stage.rest(), { stack })).seconds).to.equal(110);
  });

  it('waits for the end of a ban from the preferred server, unless its fault lasts', async () => {
    const failback = { server: 'nfs02', nameInLog: 'nfs02.example.org', afterBanMs: 120_000 };
    const timeouts = () => ({ takeoverMs: 30_000, redundancyMs: 1, failbackMs: 30_000 });
    const stack = { timeouts, waits: () => ({ ...waits, failback }) };
    const ban = (at: number, server: string) => ({
      ...event(at, 'nfs01', 'log'),
      source: 'cluster' as const,
      text: `warning: web cannot run on ${server}.example.org due to reaching migration threshold`,
    });
    const secondsAfter = async (...events: TimelineEvent[]) =>
      (await run([...healthy, ...events], (stage) => stage.settled(), { stack })).seconds;
    expect((await run([...healthy, ban(1, 'nfs02')], (stage) => stage.rest(), { stack })).seconds).to.equal(
      136,
    );
    expect(await secondsAfter(ban(1, 'nfs02'), ban(60, 'nfs02'), ban(122, 'nfs02'))).to.equal(131);
    expect(await secondsAfter(ban(1, 'nfs01'))).to.equal(10);
    expect(await secondsAfter(event(1, 'nfs02', 'fault-injected', 'disk-error'), ban(2, 'nfs02'))).to.equal(
      10,
    );
  });

  it('says what it sees, and ends when the cluster has come to rest', async () => {
    const { value, seconds, notes } = await run(healthy, onSecond);
    expect(seconds).to.equal(30);
    expect(String(value)).to.include(
      'only nfs02 to be active, because the cluster has done nothing for 30 s; last seen: active: nfs01',
    );
    expect(notes).to.deep.equal(['waiting for only nfs02 to be active; now: active: nfs01']);
  });

  const timers: [string, TimelineEvent[], number][] = [
    ['a manager that has started', [event(1, 'nfs02', 'manager-started')], 91],
    [
      'a retry after a failure, unless that comes too late',
      [event(1, 'nfs02', 'resource-failed', 'fs')],
      111,
    ],
    ['a monitor that a fault may block', [event(1, 'nfs01', 'fault-injected', 'disk-stall')], 61],
    [
      'the usual timers, if only a fence device is broken',
      [event(1, 'nfs01', 'fault-injected', 'fence-device')],
      31,
    ],
    ['a resource that is starting', [event(1, 'nfs02', 'resource-starting', 'fs')], 600],
    ['a resync', [drbd(1, 'nfs02', 'replication:SyncTarget')], 600],
    ['a boot', [event(1, 'nfs02', 'fault-injected', 'reset')], 600],
    [
      'a retry of fencing',
      [event(1, 'nfs02', 'peer-dead', 'nfs01'), event(1, 'nfs02', 'fence-failed', 'nfs01')],
      211,
    ],
    ['fencing', [event(1, 'nfs02', 'fence-asked', 'nfs01')], 600],
  ];
  for (const [what, events, seconds] of timers)
    it(`does not give up before ${what}`, async () => {
      expect((await run([...healthy, ...events], onSecond)).seconds).to.equal(seconds);
    });

  it('takes a whole cluster for one at rest sooner than one with a fault', async () => {
    const rest = (stage: Stage) => stage.rest();
    const stack = { timeouts: () => ({ takeoverMs: 600_000, redundancyMs: 1, failbackMs: 1 }) };
    const started = [...healthy, event(1, 'nfs02', 'manager-started')];
    expect((await run(started, rest, { stack })).seconds).to.equal(16);
    expect(
      (await run([...started, event(1, 'nfs01', 'fault-injected', 'port-cut')], rest, { stack })).seconds,
    ).to.equal(91);
  });

  it('is at rest under a flapping link once the cluster only repeats itself', async () => {
    const stack = { timeouts: () => ({ takeoverMs: 1_100_000, redundancyMs: 1, failbackMs: 1 }) };
    const flaps = Array.from({ length: 100 }, (_, n) => [
      { ...event(10 * n + 2, 'nfs01', 'fault-struck', 'flap'), source: 'lab' as const },
      drbd(10 * n + 3, 'nfs01', 'connection:Connecting'),
      drbd(10 * n + 8, 'nfs01', 'connection:Connected'),
    ]).flat();
    const restsAt = async (fault: string, ...more: TimelineEvent[]) =>
      (
        await run(
          [...healthy, event(1, 'nfs01', 'fault-injected', fault), ...flaps, ...more],
          (stage) => stage.rest(),
          { stack },
        )
      ).seconds;
    expect(await restsAt('flap')).to.be.within(60, 80);
    expect(await restsAt('flap', event(55, 'nfs02', 'peer-dead', 'nfs01'))).to.be.within(115, 135);
    expect(await restsAt('port-cut')).to.be.above(1000);
  });

  it('knows at rest that a server has halted itself, which only its console shows', async () => {
    const onConsole = { ...event(5, 'nfs01', 'node-lost', 'nfs01'), source: 'console' as const };
    const power = (stage: Stage) => stage.rest().then(() => stage.state().servers['nfs01']?.power);
    expect((await run(healthy, power, { onConsole })).value).to.equal('down');
  });

  it('counts a fault as healed once a boot has ended it, and does not heal it again', async () => {
    const nothing = () => Promise.resolve();
    const fault = {
      name: 'kill-daemon',
      title: '',
      needs: [],
      inject: nothing,
      proven: () => Promise.resolve({ proof: [] }),
      heal: () => Promise.reject(new Error('healed again')),
      healed: nothing,
      ended: () => Promise.resolve('it has ended'),
    };
    const faultsAtRest = async (stage: Stage) => {
      await stage.inject(fault, 'nfs02');
      await stage.rest();
      const faults = stage.state().servers['nfs02']?.faults;
      if (faults?.length === 0) await stage.heal(fault, 'nfs02');
      return faults;
    };
    const stack = { timeouts: () => ({ takeoverMs: 600_000, redundancyMs: 1, failbackMs: 1 }) };
    const rebooted = [
      event(5, 'nfs01', 'fenced', 'nfs02'),
      { ...event(9, 'nfs02', 'address-removed'), source: 'kernel' as const },
      event(10, 'nfs01', 'peer-active', 'nfs02'),
    ];
    expect((await run(healthy, faultsAtRest, { stack })).value).to.deep.equal(['kill-daemon']);
    expect((await run([...healthy, ...rebooted], faultsAtRest, { stack })).value).to.deep.equal([]);
  });

  it('gives up on a server that keeps resetting itself, but starts counting again after a heal', async () => {
    const resets = [10, 20, 30, 40].map((seconds) => event(seconds, 'nfs02', 'reset-itself', 'nfs02'));
    const { value, seconds } = await run([...healthy, ...resets], onSecond);
    expect(value).to.have.property('message').that.includes('because nfs02 has reset itself 3 times');
    expect(seconds).to.be.within(30, 31);
    const heal = event(25, 'nfs01', 'fault-healed', 'halt');
    expect((await run([...healthy, ...resets, heal], onSecond)).seconds).to.be.above(41);
  });

  it('gives up on servers that fence each other, and sooner if they go on after a repair', async () => {
    const fencings = [10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110].map((seconds, n) =>
      n % 2 === 0 ? event(seconds, 'nfs01', 'fenced', 'nfs02') : event(seconds, 'nfs02', 'fenced', 'nfs01'),
    );
    const events = [...healthy, ...fencings, event(52, 'nfs01', 'fault-healed', 'halt')];
    expect((await run(events, onSecond)).seconds).to.be.within(50, 51);
    const afterRepair = (stage: Stage) => stage.observe(53_000).then(() => onSecond(stage));
    const { value, seconds } = await run(events, afterRepair);
    expect(value).to.have.property('message').that.includes('because nfs01 has been fenced 2 times');
    expect(seconds).to.be.within(80, 81);
  });

  it('does not give up while the scenario does something else', async () => {
    expect(
      (await run(healthy, (stage) => Promise.all([onSecond(stage), stage.observe(700_000)]))).seconds,
    ).to.equal(600);
  });

  it('gives up on blocked clients at once if no server is left, and otherwise after their own timers', async () => {
    const write = (stage: Stage) => stage.clientsWrite(limit);
    const alone = await run([...healthy, drbd(1, 'nfs01', 'role:Secondary')], write);
    expect(alone.value).to.be.instanceOf(ClientsBlockedError);
    expect(alone.seconds).to.equal(31);
    expect((await run(healthy, write)).seconds).to.equal(240);
  });

  it('gives up on blocked clients at once if no server has the address', async () => {
    const write = (stage: Stage) => stage.clientsWrite(limit);
    const served = [...healthy, event(0, 'nfs01', 'address-added', '10.0.0.50')];
    expect((await run(served, write)).seconds).to.equal(240);
    expect(
      (await run([...served, event(1, 'nfs01', 'address-removed', '10.0.0.50')], write)).seconds,
    ).to.equal(31);
  });
});

describe('a wait for a cluster that repeats itself', () => {
  const stack = { timeouts: () => ({ takeoverMs: 600_000, redundancyMs: 1, failbackMs: 1 }) };
  const write = (stage: Stage) => stage.clientsWrite(limit);
  const rest = (stage: Stage) => stage.rest();

  it('ends as soon as the loop is recognised, and says once what repeats', async () => {
    const { seconds, notes } = await run([...healthy, ...restarts(500)], rest, { stack });
    expect(seconds).to.be.closeTo(11.8, 0.01);
    expect(notes.slice(0, -1)).to.deep.equal([
      'the cluster repeats itself: nfs02 has started share 18 times, once every 0.6 s; each time, nfs02 logged “exportfs(share): /srv not exported to sv02”',
    ]);
    expect(notes.at(-1)).to.include('inspecting the machines');
  });

  it('gives up on blocked clients if each round takes the address away', async () => {
    const { value, seconds } = await run([...healthy, ...restarts(500)], write);
    expect(String(value)).to.include('because nfs02 has started share 18 times');
    expect(seconds).to.be.closeTo(11.8, 0.11);
  });

  it('leaves clients their own timers if the loop may have nothing to do with them', async () => {
    const { seconds } = await run([...healthy, ...restarts(150, { every: 2, withAddress: false })], write);
    expect(seconds).to.be.closeTo(3 + 30 + 210, 0.11);
  });

  it('goes on while another server boots or resyncs, because that may end the loop', async () => {
    const resync = [
      drbd(0.5, 'nfs01', 'replication:SyncTarget'),
      drbd(40, 'nfs01', 'replication:Established'),
    ];
    const { seconds } = await run([...healthy, ...resync, ...restarts(100)], rest, { stack });
    expect(seconds).to.equal(40);
    const staying = { ...stack, manager: () => ({ ...fakeManager, failsBack: false }) };
    const withoutFailback = await run([...healthy, ...resync, ...restarts(100)], rest, { stack: staying });
    expect(withoutFailback.seconds).to.be.closeTo(11.8, 0.01);
  });

  it('goes on until the migration-threshold has been passed', async () => {
    const retryLimits = { resource: 50, fencing: 10 };
    const limited = { ...stack, waits: () => ({ ...waits, retryLimits }) };
    expect((await run([...healthy, ...restarts(100)], rest, { stack: limited })).seconds).to.be.closeTo(
      31.6,
      0.01,
    );
  });
});

describe('stage.until', () => {
  const promoted = { event: 'promoted', node: 'nfs02' } as const;

  it('returns 50 ms after a promotion, without asking the servers', async () => {
    expect(await run(move, (stage) => stage.until(promoted, { ...limit, afterMs: 50 }))).to.deep.include({
      seconds: 12.35,
      looks: [],
    });
  });

  it('waits for a state', async () => {
    const awaited = {
      what: 'no primary',
      state: ({ servers }: { servers: object }) => !JSON.stringify(servers).includes('"primary":true'),
    };
    expect((await run(move, (stage) => stage.until(awaited, limit))).seconds).to.equal(11);
  });

  it('takes an event that has passed only once, and records that it is late', async () => {
    const { steps, value } = await run(move, async (stage) => {
      await stage.observe(13_000);
      await stage.until(promoted, limit);
      await stage.until(promoted, limit);
    });
    expect(steps).to.include(
      'the scenario continues 700 ms after the event promoted on nfs02, instead of 0 ms',
    );
    expect(String(value)).to.include('last seen: nfs01: standby; nfs02: active');
  });

  it('ignores what happened before the last action', async () => {
    const { value } = await run(move, async (stage) => {
      await stage.observe(13_000);
      await stage.runCommand({ node: 'nfs01', title: 'nothing', command: 'true' });
      await stage.until(promoted, limit);
    });
    expect(value).to.be.instanceOf(NotRecoveredError);
  });
});
