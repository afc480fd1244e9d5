import type { PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { avoidFailback, fasterDetection } from '../cluster/advice.ts';
import { defaultBaud, serialLineTimers } from './heartbeat-media.ts';
import type { Delay } from '../../../lab/software/delay.ts';
import { detectionTimer } from '../../../lab/software/heartbeat/timers.ts';

/** What a takeover by heartbeat depends on, in addition to the settings. */
export interface TakeoverOptions {
  /** The speed of the serial line, if there is one. */
  baud?: number;
  fences?: boolean;
  /** The number of resources in haresources beyond the usual four: address, DRBD, file system and daemon. */
  extraResourceCount?: number;
}

/**
 * Seconds allowed for the usual four resource scripts of a takeover, and for each additional script. Emulated
 * machines took 5 to 25 s, or up to 30 s with five scripts; hardware takes a few seconds.
 */
const scriptsSeconds = { emulated: 25, accelerated: 8 };
const extraScriptSeconds = { emulated: 7.5, accelerated: 2 };
/**
 * Seconds allowed for giving up the resources in a planned takeover: stopping the daemon, unmounting,
 * demoting, removing the address and notifying the peer. Emulated machines took 4 to 18 s, or up to 36 s with
 * five scripts. That can exceed this allowance, but a stall is only compared with the sum of all allowances.
 */
const releaseSeconds = { emulated: 20, accelerated: 5 };
/**
 * How long a write may already have waited when the release begins. heartbeat begins the release while the
 * returning server still resyncs, and DRBD blocks writes to the area that is being resynced. Emulated
 * machines took 5 to 8 s.
 */
const alreadyBlockedSeconds = { emulated: 10, accelerated: 3 };

/** Returns the first phases of a takeover: the other server is declared dead, or releases its resources. */
export function firstPhases({ cause, from, to, restarts }: Takeover, settings: Settings): PhaseMarker[] {
  if (restarts === true) return restartPhases(to, numberSetting(settings, 'deadtime'));
  return cause === 'node-lost'
    ? [phase('detect', { on: to, about: from, settings, shorten: fasterDetection(settings) })]
    : [
        phase('held-up', { on: from }),
        phase('release', { on: to, settings, shorten: avoidFailback(settings) }),
      ];
}

/**
 * Returns the phases after a partition ends. Both servers release all resources, then heartbeat sleeps for
 * deadtime plus a second and restarts itself: "make sure they notice we're dead" (restart_heartbeat in
 * heartbeat.c of 3.0.6).
 */
function restartPhases(node: string, deadtime: number): PhaseMarker[] {
  return [
    phase('held-up', { on: node, ends: [['shutdown-begun']] }),
    phase('release', { on: node, ends: [['manager-restarting']] }),
    phase('manager-restart', {
      on: node,
      setting: 'deadtime',
      governedBy: `deadtime=${deadtime}, plus one second`,
    }),
    phase('form', { on: node, ends: [['takeover-begun']] }),
  ];
}

/** Returns the phases of the resources drbddisk and Filesystem. */
export function storagePhases(on: string, { nextResource }: { nextResource: string }): PhaseMarker[] {
  const ends = [
    ['mounted', 'drbd0'],
    ['resource-starting', nextResource],
  ] as const;
  return [phase('promote', { on }), phase('mount', { on, ends })];
}

/**
 * Returns the delays that make up the stall budget of a takeover. A planned takeover waits for scripts, but
 * for no timer. Each delay explains itself to the user in its field `from`.
 * @param startPhases the phases in which scripts start resources
 */
export function takeoverDelays(
  { cause, emulated }: Takeover,
  settings: Settings,
  { baud = defaultBaud, fences = false, extraResourceCount = 0 }: TakeoverOptions,
  startPhases: readonly string[],
): Delay[] {
  const host = emulated ? 'emulated' : 'accelerated';
  const extraSeconds = extraResourceCount * extraScriptSeconds[host];
  const start = {
    name: 'takeover',
    seconds: scriptsSeconds[host] + extraSeconds,
    from: `allowance for the scripts that start resources, on ${host} machines`,
    phases: fences && cause === 'node-lost' ? ['fence', ...startPhases] : [...startPhases],
  };
  if (cause === 'node-lost') return [detectionTimer(settings), start, ...serialLineTimers(settings, baud)];
  return [
    {
      name: 'already blocked write',
      seconds: alreadyBlockedSeconds[host],
      from: `allowance for a write that is already waiting, e.g. for a resync, on ${host} machines`,
      phases: ['held-up'],
    },
    {
      name: 'release',
      seconds: releaseSeconds[host] + extraSeconds,
      from: `allowance for the scripts that stop resources, on ${host} machines`,
      phases: ['release'],
    },
    start,
  ];
}
