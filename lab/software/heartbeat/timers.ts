import type { Settings, Takeover } from '../../stack.ts';
import { numberSetting } from '../../stack/settings.ts';
import type { Timer, Delay } from '../delay.ts';
import { fencingTimer, type FenceDelay } from '../pacemaker/timers.ts';

/** A signed heartbeat has about 200 bytes, and each byte takes ten bits on the serial line. */
const heartbeatBits = 200 * 10;

export function transitSeconds(baud: number): number {
  return heartbeatBits / baud;
}

function detectionTimer(settings: Settings): Timer {
  const deadtime = numberSetting(settings, 'deadtime');
  const keepalive = numberSetting(settings, 'keepalive');
  return {
    name: 'detection',
    phase: 'detect',
    leastSeconds: Math.max(0, deadtime - keepalive),
    mostSeconds: deadtime,
    from: `deadtime=${deadtime} counts from the last heartbeat, which was sent up to keepalive=${keepalive} before the fault`,
    // The terms that this timer adds to the budget.
    allowed: [
      { name: 'detection', seconds: deadtime, from: `deadtime=${deadtime}` },
      {
        name: 'granularity of detection',
        seconds: keepalive,
        from: `keepalive=${keepalive}: a margin of one interval, because heartbeat can notice the timeout late`,
      },
    ],
  };
}

/** What a takeover by heartbeat depends on, in addition to the settings. */
export interface TakeoverOptions {
  fences?: boolean;
  /** The time that the fence device takes. */
  fenceDelays?: readonly FenceDelay[];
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

/**
 * Returns the delays that make up the stall budget of a takeover. A planned takeover waits for scripts, but
 * for no timer. Each delay explains itself to the user in its field `from`.
 * @param startPhases the phases in which scripts start resources
 */
export function takeoverDelays(
  { cause, emulated }: Takeover,
  settings: Settings,
  { fences = false, fenceDelays = [], extraResourceCount = 0 }: TakeoverOptions,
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
  const fencing = fenceDelays.filter(({ seconds }) => seconds > 0).map(fencingTimer);
  if (cause === 'node-lost') return [detectionTimer(settings), ...fencing, start];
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

/**
 * After a failed takeover, ResourceManager calls hb_standby with this delay, give or take the time that the
 * script needs.
 */
export const standbyDelay = { ms: 32_000, toleranceMs: 2000 };
