import type { Socket } from 'node:net';
import { setImmediate as settled } from 'node:timers/promises';
import type { LabClock } from '../../../util/lab-clock.ts';
import { createHeap } from './heap.ts';
import {
  aloneUntilNs,
  createGuestClock,
  look,
  nextNs,
  run,
  type GuestClock,
  type QueuedDelivery,
} from './guest-clock.ts';

/** The `lab` commands that use the virtual clock. They decide when the clock runs. */
export interface ClockUsers {
  /** Until when time may run now, on the common clock; undefined while it is paused. */
  untilNs(nowNs: number): number | undefined;
  /** Called after each round. */
  afterRound(nowNs: number): void;
  /** True if time must not run faster than the host's. */
  isPaced(): boolean;
}

/**
 * One clock for all machines of a lab. In each round, the machines that have work run for one quantum (a short time slice). What a machine
 * sends reaches the others only after that round, so nothing arrives in a machine's past. Idle machines are skipped.
 */
export interface ClockScheduler {
  readonly clock: LabClock;
  /** Attaches the connection to a machine's gate, the QEMU plugin that holds its clock. A new connection replaces the old one. */
  attach: (node: string, socket: Socket) => void;
  /** Sends something to a guest, which gets it after this time. */
  send(node: string, delivery: Omit<QueuedDelivery, 'dueNs'>, afterNs: number): void;
  /** Call this after `clockUsers` has changed, so that the scheduler queries it again. */
  noteChange(): void;
  end: () => void;
  readonly counts: { rounds: number };
}

interface Timer {
  atNs: number;
  /** Undefined once the timer is cancelled. */
  act: (() => void) | undefined;
}

/** When the clock has been paused for this long, QEMU's main loops get to serve their monitors and SSH connections. */
const serveAfterMs = 5;
/** How long QEMU's main loops run between two steps while the clock is limited to real-time speed ("paced"). */
const pacedServeMs = 2;
/** While the clock is paced, the maximum virtual time that passes before the main loops run again. */
const maxGrantNs = 20e6;
/** The only busy machine may run extra ("solo") rounds without reporting. They are limited, so that a new command need not wait long. */
const maxSoloRounds = 80;
/** A machine that has not answered an instruction for this long is ended. An answer normally takes milliseconds, even on a busy host. */
const stuckAfterMs = 120_000;
const checkEveryMs = 10_000;

/**
 * Returns a function that detects hanging machines. Call it every ten seconds with the number of the current batch of instructions, if
 * any. It counts calls instead of time, because the machines also stop when this process is stopped or the host sleeps.
 */
export function hangDetector(): (batch: number | undefined) => boolean {
  let last: number | undefined;
  let checks = 0;
  return (batch) => {
    checks = batch !== undefined && batch === last ? checks + 1 : 0;
    last = batch;
    return checks * checkEveryMs >= stuckAfterMs;
  };
}

/** Waits until the event loop has polled all sockets once more, from the start. */
async function pollAgain(): Promise<void> {
  await settled();
  await settled();
}

/** @param collect handles what the guests have sent, and returns whether there was anything */
export function startClockScheduler({
  quantumNs,
  clockUsers,
  collect,
  log,
}: {
  quantumNs: number;
  clockUsers: ClockUsers;
  collect: () => Promise<boolean>;
  log: (line: string) => void;
}): ClockScheduler {
  const guests = new Map<string, GuestClock>();
  // The queues are kept apart from `guests`, because data for a machine can arrive before its gate has connected.
  const queues = new Map<string, GuestClock['queue']>();
  const queueFor = (node: string): GuestClock['queue'] => {
    const queue = queues.get(node) ?? createHeap<QueuedDelivery>((a, b) => a.dueNs - b.dueNs);
    queues.set(node, queue);
    return queue;
  };
  const timers = createHeap<Timer>((a, b) => a.atNs - b.atNs);
  const counts = { rounds: 0 };
  let nowNs = 0;
  let hasEnded = false;
  /** Incremented whenever `clockUsers` or a machine changes. */
  let changes = 0;
  let onChange: () => void = () => undefined;
  const noteChange = (): void => {
    changes++;
    onChange();
  };
  /** Waits until `changes` differs from `seen`. Returns false if that does not happen within `limitMs`. */
  const changeSince = async (seen: number, limitMs = Infinity): Promise<boolean> => {
    if (changes !== seen) return true;
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((resolve) => {
      onChange = resolve;
      if (limitMs !== Infinity) timer = setTimeout(resolve, limitMs);
    });
    clearTimeout(timer);
    return changes !== seen;
  };
  let batch = 0;
  let areWorking = false;
  const isHanging = hangDetector();
  const watch = setInterval(() => {
    if (!isHanging(areWorking ? batch : undefined)) return;
    for (const { name, gate, isAsked } of guests.values())
      if (isAsked) {
        log(`${name}: its machine has been stuck for ${stuckAfterMs / 1000} s and is ended`);
        gate.close();
      }
  }, checkEveryMs);
  const whenDone = async (work: readonly Promise<void>[]): Promise<void> => {
    batch++;
    areWorking = true;
    await Promise.all(work);
    areWorking = false;
  };
  const atGate = (): GuestClock[] => [...guests.values()].filter(({ state }) => state === 'here');
  /**
   * The value of `changes` in the last round. Undefined if a guest sent something or a timer fired, because `clockUsers` may then be about
   * to stop the clock.
   */
  let quietAt: number | undefined;

  /**
   * Runs one round: every machine that has work before `endNs` runs until one quantum after the earliest such work.
   * @param seen the value of `changes` at the time when `endNs` was determined
   * @param paceNs the latest time at which a round may begin. This limit depends on the host's speed, so it must not shorten a round.
   */
  const step = async (endNs: number, seen: number, paceNs = Infinity): Promise<void> => {
    for (let timer = timers.first(); timer !== undefined && timer.atNs <= nowNs; timer = timers.first()) {
      timers.take();
      timer.act?.();
      quietAt = undefined;
    }
    const limitNs = Math.min(endNs, timers.first()?.atNs ?? Infinity);
    const machines = atGate();
    const firstNs = Math.max(nowNs, Math.min(...machines.map(nextNs)));
    const idleUntilNs = Math.min(limitNs, paceNs);
    if (firstNs >= idleUntilNs) {
      if (idleUntilNs === Infinity) await changeSince(seen);
      else nowNs = idleUntilNs;
      await settled();
      return;
    }
    const untilNs = Math.min(firstNs + quantumNs, limitNs);
    const busy = machines.filter((guest) => nextNs(guest) < untilNs);
    const soloRounds = (guest: GuestClock): number => {
      if (busy.length > 1 || quietAt !== changes || paceNs !== Infinity || guest.nowNs !== firstNs) return 0;
      const freeNs = Math.min(limitNs, aloneUntilNs(guest, machines)) - untilNs;
      return Math.max(0, Math.min(maxSoloRounds, Math.floor(freeNs / quantumNs)));
    };
    const runs = busy.map((guest) => run(guest, untilNs, soloRounds(guest)));
    nowNs = untilNs;
    await whenDone(runs);
    counts.rounds++;
    // The machines sent their data before their reports, but the poll that found a report may have checked the data sockets too early.
    await pollAgain();
    quietAt = (await collect()) ? undefined : seen;
  };

  /** Brings machines that had nothing to do to the common clock. */
  const catchUp = async (): Promise<void> => {
    await whenDone(
      atGate()
        .filter((guest) => guest.nowNs < nowNs)
        .map((guest) => run(guest, nowNs)),
    );
  };

  /** Lets the main loops of the machines work while the clock is paused: until something changes or the time is over. */
  const serve = async (seen: number, limitMs = Infinity): Promise<void> => {
    await catchUp();
    const served = atGate();
    for (const { gate } of served) gate.serve();
    await changeSince(seen, limitMs);
    await whenDone(served.filter(({ state }) => state === 'here').map(look));
  };

  const runRounds = async (): Promise<void> => {
    let pace: { untilNs: number; grantedMs: number } | undefined;
    while (!hasEnded) {
      const seen = changes;
      const endNs = clockUsers.untilNs(nowNs);
      if (endNs === undefined) {
        pace = undefined;
        if (!(await changeSince(seen, serveAfterMs))) await serve(seen);
        // Reads what was sent on other sockets before the change, because this turn of the event loop may have polled them too early.
        // Repeats if another change arrives meanwhile.
        for (let last; last !== changes;) {
          last = changes;
          await pollAgain();
          await settled(); // A socket reports its close only after the turn that read its end.
        }
        continue;
      }
      if ([...guests.values()].some(({ state }) => state === 'coming')) {
        await changeSince(seen);
        continue;
      }
      if (!clockUsers.isPaced()) {
        pace = undefined;
        await step(endNs, seen);
      } else {
        pace ??= { untilNs: nowNs, grantedMs: performance.now() };
        if (nowNs < pace.untilNs) {
          await step(endNs, seen, pace.untilNs);
        } else {
          await serve(seen, pacedServeMs);
          const realMs = performance.now();
          // The grant is capped, so that a host that has fallen behind does not catch up in a burst.
          const grantNs = Math.min((realMs - pace.grantedMs) * 1e6, maxGrantNs);
          pace = { untilNs: pace.untilNs + Math.ceil(grantNs), grantedMs: realMs };
        }
      }
      clockUsers.afterRound(nowNs);
    }
  };
  void runRounds();

  return {
    clock: {
      nowMs: () => nowNs / 1e6,
      after: (ms, act) => {
        const timer: Timer = { atNs: nowNs + Math.max(1, Math.ceil(ms * 1e6)), act };
        timers.add(timer);
        return () => {
          timer.act = undefined;
        };
      },
    },
    attach: (node, socket) => {
      guests.get(node)?.gate.close();
      const onSolo = (rounds: number): void => {
        nowNs += rounds * quantumNs;
      };
      const guest = createGuestClock(node, socket, queueFor(node), () => nowNs, noteChange, onSolo);
      guests.set(node, guest);
    },
    send: (node, delivery, afterNs) => {
      queueFor(node).add({ ...delivery, dueNs: nowNs + afterNs });
    },
    noteChange,
    end: () => {
      hasEnded = true;
      clearInterval(watch);
      for (const { gate } of guests.values()) gate.close();
      noteChange();
    },
    counts,
  };
}
