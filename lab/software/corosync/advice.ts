import { newValue } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import { aboutDetectionFor, type DetectionValues, type ShorterDetection } from '../shorter-detection.ts';
import {
  consensusMs,
  consensusPerToken,
  furtherTokenMsWithin,
  sendsPerToken,
  survivedPauseMs,
  type MembershipOptions,
} from './timers.ts';

/** The default of Corosync before release 3.1. */
const minTokenMs = 1000;
const detectionPerToken = 1 + consensusPerToken;

const source = 'corosync.conf(5), token and consensus';
const oneReload =
  "To apply it, run corosync-cfgtool -R twice: one reload leaves knet's pings at the old token";

/** A consensus of its own must follow the token that Corosync uses, which is longer with more than two nodes. */
function newToken({ token = '', consensus }: Settings, to: number, furtherTokenMs: number) {
  const others = consensus === undefined ? [] : [`consensus=${consensusMs(to + furtherTokenMs)}`];
  return newValue('token', String(token), to, others);
}

/** @param untilLostMs the time that the cluster needs now to declare a server lost */
export function tokenValues(settings: Settings, untilLostMs: number): DetectionValues | undefined {
  if (typeof settings['token'] !== 'number') return undefined;
  const furtherTokenMs = furtherTokenMsWithin(settings, untilLostMs);
  return {
    least: minTokenMs,
    most: 200_000,
    step: 50,
    adviceFor: (to) => ({ ...newToken(settings, to, furtherTokenMs), source }),
  };
}

/** Returns the shorter token timeouts, least risky first; empty if it is short already, or not set. */
export function shorterTokens(settings: Settings, options: MembershipOptions = {}): ShorterDetection[] {
  const { token, consensus } = settings;
  if (typeof token !== 'number') return [];
  const { furtherTokenMs = 0 } = options;
  const usedMs = token + furtherTokenMs;
  const currentMostMs = Math.max(detectionPerToken * usedMs, usedMs + Number(consensus ?? 0));
  return [...new Set([Math.round(token / 2), minTokenMs])]
    .filter((to) => to >= minTokenMs && to < token)
    .map((to) => {
      const nextMs = to + furtherTokenMs;
      const pauseMs = survivedPauseMs({ ...settings, token: to, consensus: consensusMs(nextMs) }, options);
      const { reason, risk } = aboutDetectionFor(pauseMs, settings);
      return {
        advice: { ...newToken(settings, to, furtherTokenMs), reason, risk: `${risk}. ${oneReload}`, source },
        leastSeconds: ((detectionPerToken - 1 / sendsPerToken) * nextMs) / 1000,
        mostSeconds: (detectionPerToken * nextMs) / 1000,
        currentMostSeconds: currentMostMs / 1000,
      };
    });
}
