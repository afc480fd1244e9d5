import { newValue } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import { aboutDetectionAfter, type DetectionValues, type ShorterDetection } from '../shorter-detection.ts';
import { consensusMs, consensusPerToken, sendsPerToken } from './timers.ts';

/** The default of Corosync before release 3.1. */
const minTokenMs = 1000;
const detectionPerToken = 1 + consensusPerToken;

const source = 'corosync.conf(5), token and consensus';

function newToken({ token = '', consensus }: Settings, to: number) {
  return newValue(
    'token',
    String(token),
    to,
    consensus === undefined ? [] : [`consensus=${consensusMs(to)}`],
  );
}

export function tokenValues(settings: Settings): DetectionValues | undefined {
  if (typeof settings['token'] !== 'number') return undefined;
  return {
    least: minTokenMs,
    most: 200_000,
    step: 50,
    adviceFor: (to) => ({ ...newToken(settings, to), source }),
  };
}

/** Returns the shorter token timeouts, least risky first; empty if it is short already, or not set. */
export function shorterTokens(settings: Settings): ShorterDetection[] {
  const { token, consensus } = settings;
  if (typeof token !== 'number') return [];
  const currentMostMs = Math.max(detectionPerToken * token, token + Number(consensus ?? 0));
  return [...new Set([Math.round(token / 2), minTokenMs])]
    .filter((to) => to >= minTokenMs && to < token)
    .map((to) => ({
      advice: {
        ...newToken(settings, to),
        ...aboutDetectionAfter(to / 1000, settings),
        source,
      },
      leastSeconds: ((detectionPerToken - 1 / sendsPerToken) * to) / 1000,
      mostSeconds: (detectionPerToken * to) / 1000,
      currentMostSeconds: currentMostMs / 1000,
    }));
}
