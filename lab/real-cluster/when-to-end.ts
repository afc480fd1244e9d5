import type { EndReason } from '../results/measurement.ts';
import type { Operator } from './request.ts';

/** What decides whether a measurement ends by itself. Times are on the clock of the run. */
export interface Situation {
  nowMs: number;
  beganMs: number;
  /** The length that the user has asked for. */
  forMs: number | undefined;
  /** Undefined if the user causes the fault by hand. */
  command: { endedMs: number | undefined } | undefined;
  /** Since when a client has been blocked; undefined if none is. */
  blockedSinceMs: number | undefined;
  /** When a client was last blocked or out of reach; undefined if none ever was. */
  lastTroubleMs: number | undefined;
  /** Until this time, one more failed operation could still show that the service flaps. */
  steadyFromMs: number;
  /** When the cluster last did something, as far as lab sees. */
  clusterChangedMs: number;
  maxStallMs: number | undefined;
}

export const longestMeasurementMs = 4 * 3_600_000;

/** How long everything must have been quiet before a measurement with a command ends. */
export const quietMs = {
  afterOutage: 20_000,
  /** A command may return long before its fault takes effect. */
  withoutOutage: 60_000,
  /** A command such as `ssh nfs1 reboot -f` may never return. */
  whileCommandRuns: 120_000,
  whileCommandHasNoEffect: 600_000,
};

/** A measurement with a command gives up on blocked clients after this time, or after twice the limit. */
const longestBlockMs = 600_000;

export function reasonToEnd(situation: Situation): EndReason | undefined {
  const { nowMs, beganMs, forMs, command, blockedSinceMs, maxStallMs = 0 } = situation;
  if (nowMs - beganMs >= (forMs ?? longestMeasurementMs)) return 'time';
  if (forMs !== undefined || command === undefined) return undefined;
  if (blockedSinceMs !== undefined)
    return nowMs - blockedSinceMs >= Math.max(longestBlockMs, 2 * maxStallMs) ? 'blocked' : undefined;
  return nowMs >= Math.max(situation.steadyFromMs, quietUntilMs(situation, command.endedMs))
    ? 'quiet'
    : undefined;
}

function quietUntilMs(situation: Situation, commandEndedMs: number | undefined): number {
  const { beganMs, lastTroubleMs, clusterChangedMs } = situation;
  const lastMs = Math.max(beganMs, lastTroubleMs ?? 0, clusterChangedMs, commandEndedMs ?? 0);
  const hadOutage = lastTroubleMs !== undefined;
  if (commandEndedMs !== undefined) return lastMs + (hadOutage ? quietMs.afterOutage : quietMs.withoutOutage);
  return lastMs + (hadOutage ? quietMs.whileCommandRuns : quietMs.whileCommandHasNoEffect);
}

/**
 * Ctrl-C is a regular end of an open-ended measurement. No other signal is, and CI systems cancel a job with
 * SIGINT, too.
 * @param hasMoreToCome true if the measurement had a length, or its command was still running
 */
export function signalThatCutShort(signals: Operator['signals'], hasMoreToCome: boolean): string | undefined {
  return signals.find(({ name, ended }) => name !== 'SIGINT' || (ended === 'measurement' && hasMoreToCome))
    ?.name;
}
