import type { PauseLimit, Settings } from '../../stack.ts';
import { wakingMs } from '../pause-limit.ts';

/** SBD feeds the watchdog once a second (sbd(8), loop timeout). */
const loopMs = 1000;

/** The watchdog keeps counting while its server pauses. Returns no limit without SBD. */
export function watchdogLimits({ 'sbd.watchdogTimeout': seconds }: Settings): PauseLimit[] {
  if (seconds === undefined) return [];
  const obstacle = "SBD's watchdog timeout is too short for that, and lab does not change the timers of SBD.";
  return [{ ms: 1000 * Number(seconds) - loopMs - wakingMs, obstacle }];
}

/**
 * Returns how long SBD keeps a server out of the cluster after its boot; undefined if it does not. `yes` and `1`
 * stand for msgwait, or for twice the watchdog timeout if there is no disk (sbd(8), SBD_DELAY_START).
 * @param seconds the value of SBD_DELAY_START as a duration, or NaN
 */
export function startDelaySeconds(isOn: boolean, seconds: number, settings: Settings): number | undefined {
  if (isOn) return Number(settings['sbd.msgwait'] ?? 2 * Number(settings['sbd.watchdogTimeout']));
  return seconds > 0 ? seconds : undefined;
}
