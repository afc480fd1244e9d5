import type { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { LabClock } from '../../../util/time/lab-clock.ts';
import { createHeap } from './heap.ts';
import {
  aloneUntilNs,
  ask,
  createGuestClock,
  nextNs,
  run,
  type GuestClock,
  type QueuedDelivery,
} from './guest-clock.ts';

/** The `lab` commands that use the virtual clock. They decide when the clock runs. */
export interface ClockUsers {
  /** Returns the virtual time up to which the clock may advance; undefined if it must stay paused. */
  untilNs(nowNs: number): number | undefined;
  afterRound(nowNs: number): void;
  /** True if time must not run faster than the host's. */
  isPaced(): boolean;
}

/**
 * One clock for all machines of a lab. In each round, the machines that have work run for one quantum (a
 * short time slice). What a machine sends reaches the others only after that round, so nothing arrives in a
 * machine's past. Idle machines are skipped.
 */
export interface ClockScheduler {
  readonly clock: LabClock;
  /**
   * Attaches the connection to a machine's gate, the QEMU plugin that holds its clock. A new connection
   * replaces the old one.
   */
  attach: (node: string, socket: Duplex) => void;
  /** Queues a frame or serial data, to reach the guest `afterNs` from now. */
  send(node: string, delivery: Omit<QueuedDelivery, 'dueNs'>, afterNs: number): void;
  /** Call this after `clockUsers` has changed, so that the scheduler queries it again. */
  noteChange(): void;
  end: () => void;
}

interface Timer {
  atNs: number;
  /** Undefined once the timer is cancelled. */
  act: (() => void) | undefined;
}

/**
 * When the clock has been paused for this long, QEMU's main loops get to serve their monitors and SSH
 * connections.
 */
const serveAfterMs = 5;
/**
 * How long QEMU's main loops run between two steps while the clock is limited to real-time speed ("paced").
 */
const pacedServeMs = 2;
/** While the clock is paced, the maximum virtual time that passes before the main loops run again. */
const maxGrantNs = 20e6;
/**
 * A lone busy machine may run this many extra rounds without reporting. A higher limit would delay new
 * commands.
 */
const maxSoloRounds = 80;
/**
 * A QEMU that does not reply for this long is disconnected, which makes it exit. Replies normally take
 * milliseconds.
 */
const stuckAfterMs = 120_000;
const checkEveryMs = 10_000;

/**
 * Returns a function that detects hung machines. Call it every ten seconds with the number of the pending
 * batch of requests, if any. It counts calls instead of time, so that a suspended host or process is not
 * mistaken for a hang.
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

/**
 * Waits for two turns of the event loop, which guarantees one complete poll of all sockets after this call.
 */
async function pollAgain(): Promise<void> {
  await nextTurn();
  await nextTurn();
}

interface Options {
  quantumNs: number;
  clockUsers: ClockUsers;
  /** Handles what the guests have sent, and returns whether there was anything. */
  collect: () => Promise<boolean>;
  log: (line: string) => void;
}

export function startClockScheduler({ quantumNs, clockUsers, collect, log }: Options): ClockScheduler {
  const guests = new Map<string, GuestClock>();
  // The queues are kept apart from `guests`, because data for a machine can arrive before its gate has
  // connected.
  const queues = new Map<string, GuestClock['queue']>();
  const queueFor = (node: string): GuestClock['queue'] => {
    return queues.getOrInsertComputed(node, () => createHeap<QueuedDelivery>((a, b) => a.dueNs - b.dueNs));
  };
  const timers = createHeap<Timer>((a, b) => a.atNs - b.atNs);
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
  let isBatchPending = false;
  const isHanging = hangDetector();
  const watchdog = setInterval(() => {
    if (!isHanging(isBatchPending ? batch : undefined)) return;
    for (const { name, gate, isReplyPending } of guests.values())
      if (isReplyPending) {
        log(`${name}: QEMU has been stuck for ${stuckAfterMs / 1000} s; stopping it`);
        gate.close();
      }
  }, checkEveryMs);
  const awaitBatch = async (work: readonly Promise<void>[]): Promise<void> => {
    batch++;
    isBatchPending = true;
    await Promise.all(work);
    isBatchPending = false;
  };
  const readyGuests = (): GuestClock[] => [...guests.values()].filter(({ state }) => state === 'at gate');
  /**
   * A lone busy machine may run ahead ("solo rounds") only if nothing has just happened that could make `lab`
   * stop the clock. So remember `changes` after each round without guest output or timers, and check later
   * that it is still the same.
   */
  let changesAtQuietRound: number | undefined;

  /**
   * Runs one round: skips to the earliest pending work, and runs the busy machines for one quantum, at most
   * until `endNs`.
   * @param seen the value of `changes` at the time when `endNs` was determined
   * @param paceNs the latest time at which a round may begin. It never shortens a round, or runs would depend
   *   on the host's speed.
   */
  const step = async (endNs: number, seen: number, paceNs = Infinity): Promise<void> => {
    for (let timer = timers.first(); timer !== undefined && timer.atNs <= nowNs; timer = timers.first()) {
      timers.take();
      timer.act?.();
      changesAtQuietRound = undefined;
    }
    // A timer may have stopped the clock.
    if (changes !== seen) return;
    const limitNs = Math.min(endNs, timers.first()?.atNs ?? Infinity);
    const machines = readyGuests();
    const firstNs = Math.max(nowNs, Math.min(...machines.map(nextNs)));
    const idleUntilNs = Math.min(limitNs, paceNs);
    if (firstNs >= idleUntilNs) {
      if (idleUntilNs === Infinity) await changeSince(seen);
      else nowNs = idleUntilNs;
      await nextTurn();
      return;
    }
    const untilNs = Math.min(firstNs + quantumNs, limitNs);
    const busy = machines.filter((guest) => nextNs(guest) < untilNs);
    const soloRounds = (guest: GuestClock): number => {
      const isQuiet = changesAtQuietRound === changes;
      if (busy.length > 1 || !isQuiet || paceNs !== Infinity || guest.nowNs !== firstNs) return 0;
      const freeNs = Math.min(limitNs, aloneUntilNs(guest, machines)) - untilNs;
      return Math.max(0, Math.min(maxSoloRounds, Math.floor(freeNs / quantumNs)));
    };
    const runs = busy.map((guest) => run(guest, untilNs, soloRounds(guest)));
    nowNs = untilNs;
    await awaitBatch(runs);
    // Poll again, because Node may have read the report that ends this round before data that the guest sent
    // on another socket.
    await pollAgain();
    changesAtQuietRound = (await collect()) ? undefined : seen;
  };

  /** Advances the clocks of idle machines, which were skipped, to the current virtual time. */
  const catchUp = async (): Promise<void> => {
    const lagging = readyGuests().filter((guest) => guest.nowNs < nowNs);
    await awaitBatch(lagging.map((guest) => run(guest, nowNs)));
  };

  /**
   * Lets each QEMU serve its monitor and SSH with the clock paused, until `changes` differs from `seen` or
   * `limitMs` passes.
   */
  const serve = async (seen: number, limitMs = Infinity): Promise<void> => {
    await catchUp();
    const served = readyGuests();
    for (const { gate } of served) gate.serve();
    await changeSince(seen, limitMs);
    // Fetch each machine's time and state again, because a monitor command or SSH may have woken it.
    await awaitBatch(served.filter(({ state }) => state === 'at gate').map((guest) => ask(guest, 'report')));
  };

  const runRounds = async (): Promise<void> => {
    let pace: { untilNs: number; grantedMs: number } | undefined;
    while (!hasEnded) {
      const seen = changes;
      const endNs = clockUsers.untilNs(nowNs);
      if (endNs === undefined) {
        pace = undefined;
        if (!(await changeSince(seen, serveAfterMs))) await serve(seen);
        // Before the clock restarts, drain all sockets, so that earlier data is handled first. Repeat after
        // any further change.
        for (let last; last !== changes;) {
          last = changes;
          await pollAgain();
          await nextTurn(); // A socket reports its close only after the turn that read its end.
        }
        continue;
      }
      const isGuestResuming = [...guests.values()].some(({ state }) => state === 'resuming');
      if (isGuestResuming) {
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
          // Allow as much virtual time as real time has passed, but cap it, so that a slow host does not
          // catch up in a burst.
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
      clearInterval(watchdog);
      for (const { gate } of guests.values()) gate.close();
      noteChange();
    },
  };
}
