import { newValue, type Advice } from '../../results/advice.ts';
import type { Settings } from '../../stack.ts';
import { pauseBetweenHeartbeatsMs } from '../pause-limit.ts';
import { aboutDetectionFor, type DetectionValues, type ShorterDetection } from '../shorter-detection.ts';

/** Below this, heartbeat often declares a busy server dead. */
const minDeadtime = 4;
/** In our runs, heartbeat declared a server dead about this long after deadtime had expired. */
const detectionLagSeconds = 1;

const source = 'the sample ha.cf of heartbeat, deadtime';

function newDeadtime(settings: Settings, to: number, newKeepalive: number) {
  const { deadtime = '', keepalive = 0, warntime = 0, initdead = 0 } = settings;
  return newValue('deadtime', String(deadtime), to, [
    ...(newKeepalive === keepalive ? [] : [`keepalive=${newKeepalive}`]),
    // Keep warntime below the new deadtime. The setting warntime=0 stands for half of deadtime.
    ...(Number(warntime) >= to ? ['warntime=0'] : []),
    ...(to > Number(deadtime) && Number(initdead) < 2 * to ? [`initdead=${2 * to}`] : []),
  ]);
}

export function deadtimeValues(settings: Settings): DetectionValues | undefined {
  if (typeof settings['deadtime'] !== 'number') return undefined;
  const keepalive = Math.min(Number(settings['keepalive'] ?? 1), 1);
  const adviceFor = (to: number): Advice => ({ ...newDeadtime(settings, to, keepalive), source });
  return { least: minDeadtime, most: 300, step: 1, adviceFor };
}

/** Returns the shorter values of deadtime, least risky first; empty if it is short already, or not set. */
export function shorterDeadtimes(settings: Settings): ShorterDetection[] {
  const { deadtime } = settings;
  if (typeof deadtime !== 'number') return [];
  const keepalive = Number(settings['keepalive'] ?? 0);
  const halved = { to: Math.ceil(deadtime / 2), newKeepalive: keepalive };
  const shortest = { to: minDeadtime, newKeepalive: Math.min(keepalive, 1) };
  const candidates = halved.to === shortest.to && keepalive <= 1 ? [halved] : [halved, shortest];
  // The new deadtime must span more than two heartbeats, so that one lost heartbeat does no harm.
  return candidates
    .filter(({ to, newKeepalive }) => to >= minDeadtime && to < deadtime && to > 2 * newKeepalive)
    .map(({ to, newKeepalive }) => ({
      advice: {
        ...newDeadtime(settings, to, newKeepalive),
        ...aboutDetectionFor(pauseBetweenHeartbeatsMs(1000 * to, 1000 * newKeepalive), settings),
        source,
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

export const heartbeatRemedies = {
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
