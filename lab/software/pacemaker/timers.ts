import type { Settings, Takeover, Waits } from '../../stack.ts';
import { sum, type Delay, type Timer } from '../delay.ts';
import { detectionTimer, voteTimer, detectionMs, type MembershipOptions } from '../corosync/timers.ts';
import { durationMs } from '../../util/time/duration.ts';

/** A time for which the standby waits before it fences a server. */
export interface FenceDelay {
  setting: string;
  seconds: number;
  /** The delay is random, and `seconds` is its maximum. */
  isRandom?: boolean;
  /**
   * Set if the fence device or a watchdog causes the delay; the fence phase then lasts until Pacemaker
   * confirms the fencing. `why` explains the delay in reports. `risk` describes the danger of a shorter
   * delay; if it is unset, lab does not advise one.
   */
  ofDevice?: { why: string; risk?: string };
}

/** What a takeover by Pacemaker depends on, in addition to the setting `token`. */
export interface TakeoverOptions extends MembershipOptions {
  fences: boolean;
  /** Returns the delays before `victim` is fenced, longest first. */
  fenceDelays: (victim: string) => readonly FenceDelay[];
  /** The id of the resource that starts first, which is DRBD unless the disk is shared. */
  drbd: string;
}

/**
 * Seconds allowed for Pacemaker to elect a designated controller, compute the transition, promote DRBD and
 * start the group. Emulated machines took 19 to 38 s, half of which was spent starting the NFS server.
 */
const resourcesSeconds = { emulated: 39, accelerated: 10 };
/**
 * Seconds allowed for fencing: Pacemaker decides to fence and runs the fence agent, and the host resets the
 * machine.
 */
const fenceSeconds = { emulated: 10, accelerated: 5 };
/** Seconds allowed for stopping the group and demoting DRBD. */
const releaseSeconds = { emulated: 30, accelerated: 10 };
/**
 * If DRBD refuses the promotion, the resource agent retries after a second (drbd_promote in ocf:linbit:drbd).
 */
const promotionRetry: Timer = {
  name: 'another try',
  phase: 'promote',
  leastSeconds: 0,
  mostSeconds: 1,
  from: 'the resource agent repeats a refused promotion after a second',
};

export function fenceDelaysOf(
  { cause, from }: Takeover,
  { fences, fenceDelays }: TakeoverOptions,
): FenceDelay[] {
  return fences && cause === 'node-lost' ? fenceDelays(from).filter(({ seconds }) => seconds > 0) : [];
}

/**
 * Returns the delays of a takeover. A planned takeover has no timers. The work of all agents, including the
 * fence agent, is covered by allowances: fixed times in the budget.
 * @param starts the phases in which the service starts
 */
export function takeoverDelays(
  takeover: Takeover,
  settings: Settings,
  options: TakeoverOptions,
  starts: readonly string[],
): Delay[] {
  const host = takeover.emulated ? 'emulated' : 'accelerated';
  const start = (...before: string[]): Delay => ({
    name: 'takeover',
    seconds: resourcesSeconds[host],
    from: `allowance for the election, for promoting DRBD and for starting the group, on ${host} machines`,
    phases: [...before, ...starts],
  });
  if (takeover.cause === 'planned') {
    const from = 'allowance for stopping the group and demoting DRBD';
    return [{ name: 'release', seconds: releaseSeconds[host], from, phases: ['release'] }, start()];
  }
  const timers = [
    detectionTimer(settings, options),
    ...(options.voteMs === undefined ? [] : [voteTimer(options.voteMs)]),
    promotionRetry,
    ...fenceDelaysOf(takeover, options).map(fencingTimer),
  ];
  if (!options.fences) return [...timers, start('decide')];
  const from = `allowance for switching the lost server off and on, on ${host} machines`;
  const fence = { name: 'fence', seconds: fenceSeconds[host], from, phases: ['fence'] };
  // The election happens in the fence phase, and the decision to start the group in the decide phase, so the
  // allowance spans both.
  return [...timers, fence, start('fence', 'decide')];
}

export function fencingTimer({ setting, seconds, isRandom = false, ofDevice }: FenceDelay): Timer {
  return {
    name: 'fencing delay',
    phase: 'fence',
    leastSeconds: isRandom ? 0 : seconds,
    mostSeconds: seconds,
    from: `${setting}=${seconds}: ${ofDevice?.why ?? 'the standby waits this long before it fences the active server'}`,
  };
}

/** What the waits of Pacemaker depend on, in addition to the settings. */
export interface WaitOptions extends TakeoverOptions {
  /** The longest interval and the longest timeout of any monitor operation. */
  monitors: { intervalSeconds: number; timeoutSeconds: number };
  /**
   * The failure-timeout values of the resources, in seconds. After each of them, Pacemaker may retry a failed
   * resource.
   */
  failureTimeouts: readonly number[];
  /** The names of the servers. Needed only if their fencing delays differ. */
  servers?: readonly string[];
  /** The time that a server needs to join, in addition to the failure detection time. */
  joinDelaySeconds?: number;
}
/** The default of dc-deadtime (pacemaker-controld(7)). */
export const dcDeadtimeSeconds = 20;
/** The default of cluster-recheck-interval (pacemaker-controld(7)). */
const recheckSeconds = 900;
/** The default of stonith-timeout. */
export const fenceTimeoutSeconds = 60;
export const dcDeadtimeOf = (settings: Settings): number =>
  durationMs(String(settings['property.dc-deadtime'] ?? dcDeadtimeSeconds)) / 1000;

/** Returns the timers that must expire before Pacemaker can be expected to take no further action. */
export function waitsOf(settings: Settings, options: WaitOptions): Waits {
  const {
    monitors,
    failureTimeouts,
    fenceDelays,
    servers = ['any'],
    joinDelaySeconds = 0,
    voteMs = 0,
  } = options;
  const deadtime = dcDeadtimeOf(settings);
  const fenceDelaySeconds = Math.max(...servers.map((server) => sum(fenceDelays(server))));
  const quietMs = Math.max(
    detectionMs(settings, options) + voteMs + 1000 * fenceDelaySeconds,
    1000 * monitors.intervalSeconds,
  );
  return {
    quietMs,
    faultyMs: quietMs + 1000 * monitors.timeoutSeconds,
    startMs: 1000 * (deadtime + joinDelaySeconds),
    retryMs: {
      resource: failureTimeouts.map((each) => 1000 * each),
      fencing: [durationMs(String(settings['property.cluster-recheck-interval'] ?? recheckSeconds))],
    },
    retryLimits: retryLimitsOf(settings),
    governedBy: { form: `dc-deadtime=${deadtime}s` },
  };
}

/** The default of stonith-max-attempts (pacemaker-controld(7)). */
const fenceAttempts = 10;
/** Pacemaker's INFINITY, the default of migration-threshold. */
const infiniteScore = 1_000_000;

function retryLimitsOf(settings: Settings): NonNullable<Waits['retryLimits']> {
  const thresholds = Object.entries(settings)
    .filter(([name]) => name.endsWith('.migration-threshold') || name === 'migrationThreshold')
    .map(([, value]) => Number(value))
    .filter((threshold) => threshold < infiniteScore);
  return {
    resource: Math.max(0, ...thresholds),
    fencing: Number(settings['property.stonith-max-attempts'] ?? fenceAttempts) || infiniteScore,
  };
}
