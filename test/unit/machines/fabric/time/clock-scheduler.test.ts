import { expect } from 'chai';
import { once } from 'node:events';
import {
  startClockScheduler,
  hangDetector,
} from '../../../../../lab/machines/fabric/time/clock-scheduler.ts';
import type { ClockUsers, ClockScheduler } from '../../../../../lab/machines/fabric/time/clock-scheduler.ts';
import { hostClock } from '../../../../../lab/util/time/lab-clock.ts';
import { waitFor, within } from '../../../../../lab/util/time/wait.ts';
import { pretendMachine, socketPair } from './machine.ts';

const quantumNs = 250_000;

/** Lets time run to one moment after another. */
function listener({ isPaced = false } = {}): ClockUsers & {
  until(ns: number, scheduler: ClockScheduler): Promise<void>;
} {
  let limit: { ns: number; reached: () => void } | undefined;
  return {
    untilNs: () => limit?.ns,
    isPaced: () => isPaced,
    afterRound: (nowNs) => {
      if (limit === undefined || nowNs < limit.ns) return;
      const { reached } = limit;
      limit = undefined;
      reached();
    },
    until: (ns, scheduler) =>
      within(
        `${ns} ns to pass`,
        5000,
        new Promise<void>((reached) => {
          limit = { ns, reached };
          scheduler.noteChange();
        }),
        hostClock,
      ),
  };
}

describe('the watch on machines that hang', () => {
  it('finds those that have not answered for two minutes', () => {
    const hang = hangDetector();
    const looks = Array.from({ length: 13 }, () => hang(7));
    expect(looks.indexOf(true)).to.equal(12);
  });

  it('leaves those alone that answer, or have nothing to do', () => {
    const hang = hangDetector();
    for (let look = 0; look < 100; look++) expect(hang(look)).to.equal(false);
    for (let look = 0; look < 100; look++) expect(hang(undefined)).to.equal(false);
  });
});

describe('the clock scheduler of virtual time', () => {
  let scheduler: ClockScheduler;
  let rounds = 0;
  let clockUsers: ReturnType<typeof listener>;

  const start = (options?: Parameters<typeof listener>[0], isTalking = false) => {
    rounds = 0;
    clockUsers = listener(options);
    scheduler = startClockScheduler({
      quantumNs,
      clockUsers,
      collect: () => {
        rounds++;
        return Promise.resolve(isTalking);
      },
      log: () => undefined,
    });
  };
  beforeEach(() => {
    start();
  });

  afterEach(() => {
    scheduler.end();
  });

  async function add(node: string, options: Parameters<typeof pretendMachine>[1] = {}) {
    const [ours, theirs] = await socketPair();
    const machine = pretendMachine(theirs, options);
    scheduler.attach(node, ours);
    const heard = once(ours, 'data');
    machine.start();
    await heard;
    return { ...machine, heard: () => once(ours, 'data') };
  }

  async function untilServed({ orders }: { orders: string[] }) {
    await waitFor(
      'the machine to be served',
      () =>
        Promise.resolve(
          orders.at(-1) === 'serve' ? { done: true, value: true } : { done: false, state: orders.join() },
        ),
      { timeoutMs: 5000, everyMs: 5, clock: hostClock },
    );
  }

  it('does not wait for time in which nothing happens', async () => {
    const machine = await add('a', { wakesNs: [3_600e9] });
    await clockUsers.until(3_599e9, scheduler);
    expect(scheduler.clock.nowMs()).to.equal(3_599_000);
    expect(machine.orders.filter((order) => order === 'run')).to.have.length.at.most(1);
  });

  it('reads the other sockets after every change before time runs, also after one that follows another', async () => {
    const turn = () => new Promise((resolve) => setImmediate(resolve));
    for (const turnsBetween of [0, 1, 2, 3]) {
      scheduler.noteChange();
      for (let turns = 0; turns < turnsBetween; turns++) await turn();
      const beforeMs = scheduler.clock.nowMs();
      const passed = clockUsers.until((beforeMs + 1) * 1e6, scheduler);
      // The first turn may have polled too early, the second reads the end of a socket, and its close is
      // reported after that.
      for (let turns = 0; turns < 3; turns++) await turn();
      expect(scheduler.clock.nowMs(), `${turnsBetween} turns between them`).to.equal(beforeMs);
      await passed;
      for (let turns = 0; turns < 5; turns++) await turn();
    }
  });

  it('lets a machine run when it has something to do, and no further than a quantum ahead of the others', async () => {
    const machine = await add('a', { wakesNs: [1e9] });
    const other = await add('b', { wakesNs: [1e9 + 100_000] });
    await clockUsers.until(2e9, scheduler);
    expect(machine.orders).to.include('run');
    expect(rounds).to.be.within(1, 3);
    expect(other.nowNs()).to.be.at.least(1e9 + 100_000);
  });

  it('lets a machine that works alone run on until another one wakes, a letter is due or a timer rings', async () => {
    const { stopsNs } = await add('a', { isBusy: true });
    await add('b', { wakesNs: [2.1e6] });
    scheduler.send('a', { port: 0, bytes: Buffer.from('x'), taken: () => undefined }, 4.1e6);
    scheduler.clock.after(6, () => undefined);
    await clockUsers.until(30e6, scheduler);
    expect(stopsNs.map((ns) => ns / 1e6)).to.deep.equal([0.25, 2, 2.25, 4, 4.25, 6, 6.25, 26.5, 30]);
    expect(scheduler.clock.nowMs()).to.equal(30);
  });

  it('stops a busy machine after the round in which another one gets a letter', async () => {
    await add('a');
    const { stopsNs } = await add('b', { isBusy: true });
    scheduler.send('a', { port: 0, bytes: Buffer.from('x'), taken: () => undefined }, 2.1e6);
    await clockUsers.until(5e6, scheduler);
    expect(stopsNs.map((ns) => ns / 1e6)).to.deep.equal([0.25, 2, 2.25, 5]);
  });

  it('stops a machine after each round while it sends something', async () => {
    scheduler.end();
    start({}, true);
    const { stopsNs } = await add('a', { isBusy: true });
    await clockUsers.until(1e6, scheduler);
    expect(stopsNs).to.deep.equal([250_000, 500_000, 750_000, 1e6]);
  });

  it('delivers a letter at its time on the clock of the machine', async () => {
    const late = await add('late', { startNs: 500e9 });
    await clockUsers.until(1e9, scheduler);
    scheduler.send('late', { port: 2, bytes: Buffer.from('hello'), taken: () => undefined }, 7000);
    await clockUsers.until(2e9, scheduler);
    expect(late.got).to.deep.equal([{ atNs: 501e9 + 7000, port: 2, text: 'hello' }]);
  });

  it('keeps what is sent to a machine that has no gate yet', async () => {
    scheduler.send('a', { port: 0, bytes: Buffer.from('early'), taken: () => undefined }, 0);
    const machine = await add('a');
    await clockUsers.until(1e6, scheduler);
    expect(machine.got.map(({ text }) => text)).to.deep.equal(['early']);
  });

  it('rings timers at their exact time, in order', async () => {
    const rung: [string, number][] = [];
    const ring = (name: string) => () => rung.push([name, scheduler.clock.nowMs()]);
    scheduler.clock.after(20, ring('second'));
    scheduler.clock.after(10.5, ring('first'));
    const cancel = scheduler.clock.after(15, ring('cancelled'));
    cancel();
    await clockUsers.until(30e6, scheduler);
    expect(rung).to.deep.equal([
      ['first', 10.5],
      ['second', 20],
    ]);
  });

  it('leaves a paused machine behind, and gives it the same time afterwards as before', async () => {
    const machine = await add('a');
    await clockUsers.until(1e9, scheduler);
    await untilServed(machine);
    const paused = machine.heard();
    machine.pause();
    await paused;
    await clockUsers.until(11e9, scheduler);
    expect(machine.nowNs()).to.be.below(1.1e9);
    const runsOn = machine.heard();
    machine.start();
    await runsOn;
    await clockUsers.until(12e9, scheduler);
    scheduler.send('a', { port: 0, bytes: Buffer.from('x'), taken: () => undefined }, 0);
    await clockUsers.until(13e9, scheduler);
    expect(machine.got[0]?.atNs).to.be.within(1.9e9, 2.1e9);
  });

  it('serves machines while time stands still for longer', async () => {
    const machine = await add('a');
    await clockUsers.until(1e6, scheduler);
    await untilServed(machine);
    await clockUsers.until(2e6, scheduler);
    expect(machine.orders.slice(machine.orders.indexOf('serve'))).to.include('report');
  });

  it('ends rounds at the same moments while it keeps the pace of the host', async () => {
    scheduler.end();
    start({ isPaced: true });
    const { stopsNs } = await add('a', { wakesNs: Array.from({ length: 201 }, (_, i) => i * 250_001) });
    await clockUsers.until(51e6, scheduler);
    expect(stopsNs).to.include.members(Array.from({ length: 200 }, (_, i) => (i + 1) * 250_001 + quantumNs));
  });

  it('serves machines again and again while it keeps the pace of the host, for whoever uses SSH', async () => {
    scheduler.end();
    start({ isPaced: true });
    const machine = await add('a', { wakesNs: Array.from({ length: 400 }, (_, i) => i * 1e6) });
    const startedMs = hostClock.nowMs();
    await clockUsers.until(200e6, scheduler);
    expect(hostClock.nowMs() - startedMs).to.be.greaterThan(190);
    expect(machine.orders.filter((order) => order === 'serve')).to.have.length.greaterThan(5);
  });
});
