import type { Advice } from '../results/advice.ts';
import type { Settings } from '../stack.ts';
import { pauseSecondsOf } from './pause-limit.ts';

/** Advice that makes the cluster declare a silent server dead sooner, and the times that follow from it. */
export interface ShorterDetection {
  advice: Advice;
  /**
   * The shortest and longest detection time with the new value. The time varies with how recent the last
   * heartbeat was.
   */
  leastSeconds: number;
  mostSeconds: number;
  /** The longest detection time with the present value. */
  currentMostSeconds: number;
}

/** The values that the timer which detects a dead server may have, in the unit of its setting. */
export interface DetectionValues {
  least: number;
  most: number;
  step: number;
  /** Returns the assignments for a value, with those of the timers that must follow it. */
  adviceFor: (value: number) => Advice;
}

/** Returns the reason and the risk of timers that ride out no pause longer than this. */
export function aboutDetectionFor(pauseMs: number, settings: Settings): { reason: string; risk: string } {
  return {
    reason: 'no server took over until the lost server was declared dead',
    risk: `a server that pauses for more than ${pauseSecondsOf(pauseMs)} s can be declared dead; ${falseAlarmOf(settings)}`,
  };
}

/** Says what happens to a healthy server that has been declared dead. */
function falseAlarmOf(settings: Settings): string {
  if (settings['fencing'] === 'host') return 'it is then switched off and on';
  // A twin's settings show that it has a fence device, but not whether fencing works. So the warning for a
  // twin names both outcomes.
  const mayFence = Object.keys(settings).some((name) => /^(?:fence|sbd)\./.test(name));
  return mayFence
    ? 'it is then fenced, if your cluster fences, or else both servers can be active'
    : 'without fencing, both servers are then active';
}

/** What a shorter detection gains. */
export const soonerTakeover = 'the other server takes over sooner';
