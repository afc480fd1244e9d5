import {
  hasEnded,
  isClusterAction,
  loopIn,
  rebootsServer,
  rebootLoopIn,
  type Loop,
  type RetryLimits,
} from '../../explain/loops/loops.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';

/** Recognises a cluster that repeats itself, from its events as they arrive. */
export interface LoopWatch {
  see(event: TimelineEvent): void;
  /** Starts over, because a fault or a command may have ended the loop. */
  forget(): void;
  loopAt(nowMs: number): Loop | undefined;
}

/**
 * Older events are dropped, so that the work for each event has a limit. A round of a large group has a few
 * hundred.
 */
const keptEvents = 10_000;

/** Each round of a loop of reboots takes minutes, so fewer of them show that a repair has not ended it. */
const rebootsAfterRepair = 2;

/** @param onLoop called when a loop is recognised, but only once until `forget` */
export function watchForLoops(limits: RetryLimits | undefined, onLoop: (loop: Loop) => void): LoopWatch {
  let events: TimelineEvent[] = [];
  let loop: Loop | undefined;
  let isReported = false;
  let hadRebootLoop = false;
  return {
    see: (event) => {
      const isAction = isClusterAction(event);
      if (!isAction && event.kind !== 'log') return;
      events.push(event);
      if (events.length > keptEvents) events = events.slice(keptEvents / 2);
      if (!isAction) return;
      loop = loopIn(events, limits);
      if (hadRebootLoop) loop ??= rebootLoopIn(events, rebootsAfterRepair);
      if (loop === undefined || isReported) return;
      isReported = true;
      onLoop(loop);
    },
    forget: () => {
      hadRebootLoop ||= loop !== undefined && rebootsServer(loop);
      events = [];
      loop = undefined;
      isReported = false;
    },
    loopAt: (nowMs) => (loop === undefined || hasEnded(loop, nowMs) ? undefined : loop),
  };
}
