import { closeSync, openSync, readSync } from 'node:fs';
import { setImmediate as nextTurn, setTimeout as pause } from 'node:timers/promises';
import { InfrastructureError } from '../../../util/errors.ts';
import {
  hasHostWork,
  hostClock,
  isAtHostPace,
  setLabClock,
  type LabClock,
} from '../../../util/time/lab-clock.ts';
import { createHeap } from './heap.ts';
import { hasPendingIo, watchIo } from './pending-io.ts';

/**
 * The requests with which this process lets the fabric's virtual clock run (`sleep`) and stops it again
 * (`wake`).
 */
export interface Sleeper {
  sleep(untilMs: number, isPaced: boolean): Promise<void>;
  wake(): Promise<void>;
}

/** This process's participation in the virtual time of a lab. */
export interface ClockParticipation {
  /**
   * Call this when the fabric has exited. Until `leave`, the lab's clock continues from its last value at
   * real speed.
   */
  lose(): void;
  /** Switches this process back to the host's clock. */
  leave(): void;
}

interface Timer {
  atMs: number;
  /** Undefined once the timer is cancelled. */
  act: (() => void) | undefined;
  /** Cancels the host timer that replaces this timer once the fabric has exited. */
  cancelOnHost?: () => void;
}

/** The smallest step of the fabric's clock: one nanosecond. */
const resolutionMs = 1e-6;

/** The clock file of each current connection; a process may have several connections to one lab. */
const clockFilesInUse: string[] = [];

/**
 * Short work ends within this many turns of the event loop. After that, polling slows down to save CPU time.
 */
const fastPollTurns = 100;
/** The pending call of `untilIdle`, which all connections of this process share. */
let idleWait: Promise<void> | undefined;

/** Waits until this process has no work pending on the host, such as file I/O or a child process. */
async function untilIdle(): Promise<void> {
  // Wait at least three turns of the event loop: the first may have polled the sockets before the fabric
  // wrote to them, the second reads the data, and a closed socket is reported only in the third.
  for (let turns = 0; turns < 3 || isBusy(); turns++) await (turns < fastPollTurns ? nextTurn() : pause(1));
  idleWait = undefined;
}

function isBusy(): boolean {
  if (isAtHostPace()) return false;
  return hasHostWork() || hasPendingIo();
}

/**
 * Follows the clock of a lab in virtual time. The clock is paused while this process is busy, and runs while
 * it only waits for the lab.
 * @throws InfrastructureError if this process follows the clock of another lab
 */
export function takePart(clockFile: string, fabric: Sleeper): ClockParticipation {
  if (clockFilesInUse.some((each) => each !== clockFile))
    throw new InfrastructureError(
      'this process uses another cluster in virtual time, which has its own clock',
    );
  clockFilesInUse.push(clockFile);
  watchIo();
  const file = openSync(clockFile, 'r');
  const bytes = Buffer.alloc(8);
  const timers = createHeap<Timer>((a, b) => a.atMs - b.atMs);
  let hasLeft = false;
  /** This clock minus the host's clock. Set only after the fabric has exited. */
  let aheadMs: number | undefined;
  let sleepsUntilMs: number | undefined;

  const nowMs = (): number => {
    if (aheadMs !== undefined) return hostClock.nowMs() + aheadMs;
    readSync(file, bytes, 0, 8, 0);
    return Number(bytes.readBigInt64LE()) / 1e6;
  };
  const follow = async (): Promise<void> => {
    while (aheadMs === undefined) {
      await (idleWait ??= untilIdle());
      const next = timers.first();
      if (next !== undefined && (next.act === undefined || next.atMs <= nowMs() + resolutionMs)) {
        timers.take();
        next.act?.();
      } else {
        sleepsUntilMs = next?.atMs ?? Infinity;
        // Node.js timers use the host's clock, so limit virtual time to real speed while one is pending.
        const isPaced = isAtHostPace() || process.getActiveResourcesInfo().includes('Timeout');
        await fabric.sleep(sleepsUntilMs, isPaced);
        sleepsUntilMs = undefined;
      }
    }
  };
  follow().catch(() => undefined);

  const clock: LabClock = {
    nowMs,
    after: (ms, act) => {
      if (aheadMs !== undefined) return hostClock.after(ms, act);
      // Round tiny delays up to 2 ns, so that the clock advances. Otherwise a loop that waits out a rounding
      // error never ends.
      const timer: Timer = { atMs: nowMs() + (ms > 0 ? Math.max(ms, 2 * resolutionMs) : ms), act };
      timers.add(timer);
      if (sleepsUntilMs !== undefined && timer.atMs < sleepsUntilMs) {
        sleepsUntilMs = undefined;
        fabric.wake().catch(() => undefined);
      }
      return () => {
        timer.act = undefined;
        timer.cancelOnHost?.();
      };
    },
  };
  const restoreClock = setLabClock(clock);
  const lose = (): void => {
    if (aheadMs !== undefined) return;
    const lastMs = nowMs();
    aheadMs = lastMs - hostClock.nowMs();
    closeSync(file);
    for (let timer = timers.take(); timer !== undefined; timer = timers.take())
      if (timer.act !== undefined) timer.cancelOnHost = hostClock.after(timer.atMs - lastMs, timer.act);
  };
  return {
    lose,
    leave: () => {
      if (hasLeft) return;
      hasLeft = true;
      lose();
      clockFilesInUse.splice(clockFilesInUse.indexOf(clockFile), 1);
      restoreClock();
    },
  };
}
