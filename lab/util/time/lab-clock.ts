export interface LabClock {
  /** Monotonic, in milliseconds. */
  nowMs(): number;
  /** Like `setTimeout`. @returns a function that cancels the timer */
  after(ms: number, callback: () => void): () => void;
}

/**
 * A timer that is late by more than this means that the process was suspended (e.g. by Ctrl-Z), or that the
 * host slept.
 */
const longestDelayMs = 2000;

/**
 * Wraps a clock so that a timer that fires more than `longestDelayMs` late is restarted once, for at most
 * `longestDelayMs`. Otherwise a timeout would expire before this process could read a reply that arrived
 * while it was stopped.
 */
export function suspendTolerantClock(clock: LabClock): LabClock {
  return {
    nowMs: () => clock.nowMs(),
    after: (ms, callback) => {
      const dueMs = clock.nowMs() + ms;
      let cancel = clock.after(ms, () => {
        if (clock.nowMs() - dueMs <= longestDelayMs) callback();
        else cancel = clock.after(Math.min(ms, longestDelayMs), callback);
      });
      return () => {
        cancel();
      };
    },
  };
}

/**
 * The host's monotonic clock, which is the same for every process of this host (CLOCK_MONOTONIC). It stops
 * while the host sleeps.
 */
export const hostClock: LabClock = suspendTolerantClock({
  nowMs: () => Number(process.hrtime.bigint() / 1000n) / 1000,
  after: (ms, callback) => {
    const timer = setTimeout(callback, Math.ceil(ms));
    return () => {
      clearTimeout(timer);
    };
  },
});

let current = hostClock;

/**
 * The clock for timing and awaiting anything in a cluster. It is the host's clock, unless the lab runs in
 * virtual time.
 */
export const labClock: LabClock = {
  nowMs: () => current.nowMs(),
  after: (ms, callback) => current.after(ms, callback),
};

/**
 * Sets the lab's clock for the whole process.
 * @returns a function that restores the host's clock, unless another was set since
 */
export function setLabClock(clock: LabClock): () => void {
  current = clock;
  return () => {
    if (current === clock) current = hostClock;
  };
}

/**
 * Returns true in virtual time. Then the host's time and random numbers must not reach a guest, or runs would
 * not repeat exactly.
 */
export function hasVirtualTime(): boolean {
  return current !== hostClock;
}

let hostWorkCount = 0;

/**
 * Pauses virtual time until `work` is done. Use it for work on the host, e.g. a command to the QEMU monitor.
 */
export async function hostWork<T>(work: Promise<T>): Promise<T> {
  hostWorkCount++;
  try {
    return await work;
  } finally {
    hostWorkCount--;
  }
}

export function hasHostWork(): boolean {
  return hostWorkCount > 0;
}

let hostPaceCount = 0;

/**
 * Makes virtual time advance at real speed until `work` is done. Use it while a person or an external program
 * interacts with the lab.
 */
export async function atHostPace<T>(work: Promise<T>): Promise<T> {
  hostPaceCount++;
  try {
    return await work;
  } finally {
    hostPaceCount--;
  }
}

export function isAtHostPace(): boolean {
  return hostPaceCount > 0;
}
