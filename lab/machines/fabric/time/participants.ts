import type { ClockUsers } from './clock-scheduler.ts';

/**
 * A `lab` command that uses the virtual clock. The clock is paused while any participant is busy, and while
 * there are no participants. The fabric sends participants messages about what it has observed, such as a
 * frame or a request to fence a node.
 */
export interface Participant {
  /**
   * Lets time run until `untilMs`, or until there is a message for any participant.
   * @param isPaced true if time must not run faster than the host's
   * @returns a promise that settles when the clock is paused again for this participant
   */
  sleep(untilMs: number, isPaced: boolean): Promise<void>;
  /** Ends `sleep`. */
  wake(): void;
  leave(): void;
}

export interface Participants extends ClockUsers {
  join: () => Participant;
  /**
   * Call this before a message is sent to a participant. All participants then wake up before the clock takes
   * its next step.
   */
  notify: () => void;
  /** Keeps the clock paused until `work` has ended. */
  whilePaused<T>(work: () => Promise<T>): Promise<T>;
}

interface Sleep {
  untilNs: number;
  isPaced: boolean;
  wake: () => void;
}

/**
 * `publishTime` writes the time to the file that participants read. `reschedule` makes the scheduler ask
 * again how far time may run.
 */
export function createParticipants(publishTime: () => void, reschedule: () => void): Participants {
  const participants = new Map<Participant, Sleep | undefined>();
  /** Participants that may have unread messages. If one is busy now, its next `sleep` returns at once. */
  const notified = new Set<Participant>();
  let pauseCount = 0;
  const wake = (participant: Participant): void => {
    const sleep = participants.get(participant);
    if (sleep === undefined) return;
    participants.set(participant, undefined);
    notified.delete(participant);
    sleep.wake();
  };
  return {
    untilNs: () => {
      if (pauseCount > 0 || participants.size === 0) return undefined;
      let untilNs = Infinity;
      // A message can also be sent between two clock steps, e.g. after fencing. Wake the participants before
      // the next step; otherwise the virtual time at which they react would depend on the host's speed, and a
      // run could not be replayed.
      for (const participant of notified) wake(participant);
      for (const sleep of participants.values()) {
        if (sleep === undefined) return undefined;
        untilNs = Math.min(untilNs, sleep.untilNs);
      }
      return untilNs;
    },
    isPaced: () => [...participants.values()].some((sleep) => sleep?.isPaced === true),
    afterRound: (nowNs) => {
      // Always publish the time, because a participant also reads it when a host event such as Ctrl-C wakes
      // it.
      publishTime();
      for (const [participant, sleep] of participants)
        if (sleep !== undefined && (notified.has(participant) || sleep.untilNs <= nowNs)) wake(participant);
    },
    join: () => {
      const participant: Participant = {
        sleep: (untilMs, isPaced) =>
          new Promise((resolve) => {
            participants.set(participant, { untilNs: Math.ceil(untilMs * 1e6), isPaced, wake: resolve });
            reschedule();
          }),
        wake: () => {
          wake(participant);
          reschedule();
        },
        leave: () => {
          wake(participant);
          participants.delete(participant);
          notified.delete(participant);
          reschedule();
        },
      };
      participants.set(participant, undefined);
      publishTime();
      reschedule();
      return participant;
    },
    notify: () => {
      publishTime();
      for (const participant of participants.keys()) notified.add(participant);
    },
    whilePaused: async (work) => {
      pauseCount++;
      try {
        return await work();
      } finally {
        pauseCount--;
        reschedule();
      }
    },
  };
}
