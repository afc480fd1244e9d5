import type { Audience } from './clock-scheduler.ts';

/** A command that uses the lab. The clock is paused while one of them is busy, and while there is none. */
export interface Participant {
  /**
   * Lets time run until `untilMs`, but only while nothing is said to any participant.
   * @param isPaced true if time must not run faster than the host's
   * @returns a promise that settles when the clock is paused again for this participant
   */
  sleep(untilMs: number, isPaced: boolean): Promise<void>;
  /** Ends `sleep`. */
  wake(): void;
  leave(): void;
}

export interface Participants extends Audience {
  join(): Participant;
  /** Something was said to a participant: all of them wake up before the next round begins. */
  tell(): void;
  /** Pauses the clock during this work. */
  whileStill<T>(work: () => Promise<T>): Promise<T>;
}

interface Sleep {
  untilNs: number;
  isPaced: boolean;
  wake: () => void;
}

/** @param publish tells the time to whoever reads the clock, before anything else is said */
export function createParticipants({
  publish,
  changed,
}: {
  publish: () => void;
  changed: () => void;
}): Participants {
  const participants = new Map<Participant, Sleep | undefined>();
  /** Those who may not have read everything. One that works may have sent its request to sleep already. */
  const told = new Set<Participant>();
  let works = 0;
  const wake = (participant: Participant): void => {
    const sleep = participants.get(participant);
    if (sleep === undefined) return;
    participants.set(participant, undefined);
    told.delete(participant);
    sleep.wake();
  };
  const afterRound = (nowNs: number): void => {
    // A participant may also wake up for something that happens on the host.
    publish();
    for (const [participant, sleep] of participants)
      if (sleep !== undefined && (told.has(participant) || sleep.untilNs <= nowNs)) wake(participant);
  };
  return {
    untilNs: () => {
      if (works > 0 || participants.size === 0) return undefined;
      let untilNs = Infinity;
      // News also comes between rounds, e.g. that a server was fenced. The host must not decide in which round the answer arrives.
      for (const participant of told) wake(participant);
      for (const sleep of participants.values()) {
        if (sleep === undefined) return undefined;
        untilNs = Math.min(untilNs, sleep.untilNs);
      }
      return untilNs;
    },
    isPaced: () => [...participants.values()].some((sleep) => sleep?.isPaced === true),
    afterRound,
    join: () => {
      const participant: Participant = {
        sleep: (untilMs, isPaced) =>
          new Promise((resolve) => {
            participants.set(participant, { untilNs: Math.ceil(untilMs * 1e6), isPaced, wake: resolve });
            changed();
          }),
        wake: () => {
          wake(participant);
          changed();
        },
        leave: () => {
          wake(participant);
          participants.delete(participant);
          told.delete(participant);
          changed();
        },
      };
      participants.set(participant, undefined);
      publish();
      changed();
      return participant;
    },
    tell: () => {
      publish();
      for (const participant of participants.keys()) told.add(participant);
    },
    whileStill: async (work) => {
      works++;
      try {
        return await work();
      } finally {
        works--;
        changed();
      }
    },
  };
}
