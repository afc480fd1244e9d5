import { closeSync, openSync, readSync } from 'node:fs';
import { setImmediate as turned, setTimeout as pause } from 'node:timers/promises';
import { InfrastructureError } from '../../../util/errors.ts';
import { hasHostWork, hostClock, isAtHostPace, setLabClock, type LabClock } from '../../../util/lab-clock.ts';
import { createHeap } from './heap.ts';

/** What the fabric offers to a participant. */
export interface Sleeper {
  sleep(untilMs: number, isPaced: boolean): Promise<void>;
  wake(): Promise<void>;
}

export interface Part {
  /** The fabric has ended. Until this process leaves, the lab's clock continues from its last time, like that of the host. */
  lose(): void;
  /** The lab's clock is that of the host again. */
  leave(): void;
}

interface Timer {
  atMs: number;
  act: (() => void) | undefined;
  /** Only after the fabric has ended. */
  cancelOnHost?: () => void;
}

/** Work of this process that the lab's time has to wait for. */
const busy = new Set([
  'FSReqPromise',
  'FSReqCallback',
  'ProcessWrap',
  'Immediate',
  'ConnectWrap',
  'CloseReq',
  'GetAddrInfoReqWrap',
  'WriteWrap',
  'Zlib',
]);

/** The fabric counts in nanoseconds. */
const resolutionMs = 1e-6;

/** Clock files; a process may have several connections to a lab. */
const followed: string[] = [];

/** Short work ends within this many turns of the event loop. After that, polling slows down to save CPU time. */
const patientTurns = 100;
let settling: Promise<void> | undefined;

/** Waits until this process has nothing to do but to wait for others. */
async function untilIdle(): Promise<void> {
  await (settling ??= settle());
}

async function settle(): Promise<void> {
  // This turn of the event loop may have polled the sockets before the fabric wrote to them. Only the next one reads all of it,
  // and a socket reports its close only after the turn that read its end.
  for (let turns = 0; turns < 3 || isBusy(); turns++) await (turns < patientTurns ? turned() : pause(1));
  settling = undefined;
}

function isBusy(): boolean {
  if (isAtHostPace()) return false;
  return hasHostWork() || process.getActiveResourcesInfo().some((kind) => busy.has(kind));
}

/**
 * Follows the clock of a lab in virtual time. The clock is paused while this process is busy, and runs while it only
 * waits for the lab.
 * @throws InfrastructureError if this process follows the clock of another lab
 */
export function takePart(clockFile: string, fabric: Sleeper): Part {
  if (followed.some((each) => each !== clockFile))
    throw new InfrastructureError('this process uses another lab in virtual time, which has its own clock');
  followed.push(clockFile);
  const file = openSync(clockFile, 'r');
  const bytes = Buffer.alloc(8);
  const timers = createHeap<Timer>((a, b) => a.atMs - b.atMs);
  let hasLeft = false;
  /** What this clock shows minus what the host's shows, since the fabric has ended. */
  let aheadMs: number | undefined;
  let sleepsUntilMs: number | undefined;

  const nowMs = (): number => {
    if (aheadMs !== undefined) return hostClock.nowMs() + aheadMs;
    readSync(file, bytes, 0, 8, 0);
    return Number(bytes.readBigInt64LE()) / 1e6;
  };
  const follow = async (): Promise<void> => {
    while (aheadMs === undefined) {
      await untilIdle();
      const next = timers.first();
      if (next?.act === undefined && next !== undefined) {
        timers.take();
      } else if (next !== undefined && next.atMs <= nowMs() + resolutionMs) {
        timers.take();
        next.act?.();
      } else {
        sleepsUntilMs = next?.atMs ?? Infinity;
        await fabric.sleep(
          sleepsUntilMs,
          isAtHostPace() || process.getActiveResourcesInfo().includes('Timeout'),
        );
        sleepsUntilMs = undefined;
      }
    }
  };
  follow().catch(() => undefined);

  const clock: LabClock = {
    nowMs,
    after: (ms, act) => {
      if (aheadMs !== undefined) return hostClock.after(ms, act);
      // Time passes in every pause. Otherwise a loop that waits for the remainder of a rounding error would never end.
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
      followed.splice(followed.indexOf(clockFile), 1);
      restoreClock();
    },
  };
}
