/** The clock by which things happen in a lab: the host's, unless the lab runs in virtual time. */
export interface LabClock {
  /** Monotonic, in milliseconds. */
  nowMs(): number;
  /** Calls back once, after this time. @returns a function that cancels it */
  after(ms: number, act: () => void): () => void;
}

/** If a timer is later than this, the host was not just busy: this process was stopped, e.g. with Ctrl-Z, or the host slept. */
const longestDelayMs = 2000;

/**
 * Makes a clock that restarts a timer once, for at most `longestDelayMs`, if it fires that late. Otherwise a time limit would expire
 * before this process reads an answer that arrived while it was stopped.
 */
export function patientClock(clock: LabClock): LabClock {
  return {
    nowMs: () => clock.nowMs(),
    after: (ms, act) => {
      const dueMs = clock.nowMs() + ms;
      let cancel = clock.after(ms, () => {
        if (clock.nowMs() - dueMs <= longestDelayMs) act();
        else cancel = clock.after(Math.min(ms, longestDelayMs), act);
      });
      return () => {
        cancel();
      };
    },
  };
}

/** The host's monotonic clock, which is the same for every process of this host (CLOCK_MONOTONIC). It stops while the host sleeps. */
export const hostClock: LabClock = patientClock({
  nowMs: () => Number(process.hrtime.bigint() / 1000n) / 1000,
  after: (ms, act) => {
    const timer = setTimeout(act, Math.ceil(ms));
    return () => {
      clearTimeout(timer);
    };
  },
});

let current = hostClock;

/** The lab's clock, for everything that happens in a lab or waits for it. */
export const labClock: LabClock = {
  nowMs: () => current.nowMs(),
  after: (ms, act) => current.after(ms, act),
};

/** Sets the lab's clock for the whole process. @returns a function that restores the host's clock, unless another was set since */
export function setLabClock(clock: LabClock): () => void {
  current = clock;
  return () => {
    if (current === clock) current = hostClock;
  };
}

/** In virtual time, no clock or random number of the host may reach a guest, so that runs repeat exactly. */
export function hasVirtualTime(): boolean {
  return current !== hostClock;
}

let works = 0;

/** Pauses the lab's clock until this is done. Use it for work of the host, e.g. a command to a machine's monitor. */
export async function hostWork<T>(work: Promise<T>): Promise<T> {
  works++;
  try {
    return await work;
  } finally {
    works--;
  }
}

export function hasHostWork(): boolean {
  return works > 0;
}

let visits = 0;

/** Until this is done, the lab's time runs at the pace of the host's. Use it for what people or other programs do in a lab. */
export async function atHostPace<T>(work: Promise<T>): Promise<T> {
  visits++;
  try {
    return await work;
  } finally {
    visits--;
  }
}

export function isAtHostPace(): boolean {
  return visits > 0;
}
