import { newValue, type Advice, type Safeguards } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import { aboutDetectionAfter, type ShorterDetection } from '../shorter-detection.ts';

/** Below this, heartbeat often declares a busy server dead. */
const minDeadtime = 4;
/** In our runs, heartbeat declared a server dead about this long after deadtime had expired. */
const detectionLagSeconds = 1;

/** Returns the shorter values of deadtime, least risky first; empty if it is short already, or not set. */
export function shorterDeadtimes(settings: Settings): ShorterDetection[] {
  const { deadtime } = settings;
  if (typeof deadtime !== 'number') return [];
  const keepalive = Number(settings['keepalive'] ?? 0);
  const warntime = Number(settings['warntime'] ?? 0);
  const halved = { to: Math.ceil(deadtime / 2), newKeepalive: keepalive };
  const shortest = { to: minDeadtime, newKeepalive: Math.min(keepalive, 1) };
  const candidates = halved.to === shortest.to && keepalive <= 1 ? [halved] : [halved, shortest];
  // The new deadtime must span more than two heartbeats, so that one lost heartbeat does no harm.
  return candidates
    .filter(({ to, newKeepalive }) => to >= minDeadtime && to < deadtime && to > 2 * newKeepalive)
    .map(({ to, newKeepalive }) => ({
      advice: {
        ...newValue('deadtime', deadtime, to, [
          ...(newKeepalive === keepalive ? [] : [`keepalive=${newKeepalive}`]),
          // Keep warntime below the new deadtime. The setting warntime=0 stands for half of deadtime.
          ...(warntime >= to ? ['warntime=0'] : []),
        ]),
        ...aboutDetectionAfter(to, settings),
        source: 'the sample ha.cf of heartbeat, deadtime',
      },
      leastSeconds: to - newKeepalive + detectionLagSeconds,
      mostSeconds: to + detectionLagSeconds,
      currentMostSeconds: deadtime + detectionLagSeconds,
    }));
}

/** Advises turning off automatic failback; undefined if it is not on. */
export function noFailback(settings: Settings): Advice | undefined {
  if (settings['autoFailback'] !== true) return undefined;
  return {
    ...newValue('autoFailback', 'on', 'off'),
    reason: 'the service moved back when its first server returned',
    risk: 'the service stays on the second server until you move it',
    source: 'ha.cf of heartbeat, auto_failback',
  };
}

export const heartbeatSafeguards: Safeguards = {
  twoActive: {
    change: 'Fencing prevents two active servers. It needs stonith_host in ha.cf for each server.',
  },
  oldData: {
    change:
      'A fencing policy in DRBD prevents a takeover with old data. It needs dopd and a second heartbeat link.',
  },
  lostClients: {
    change: 'With ping and ipfail in ha.cf, heartbeat notices when a server loses its clients.',
  },
};
