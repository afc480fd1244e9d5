import type { Advice } from '../../../lab/results/record.ts';
import { consensusMs, tokenRetransmitMs } from '../../../lab/results/advice/tuning.ts';
import type { PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Delay, Timer } from '../../model/cluster-model.ts';
import { fasterDetection } from '../cluster/advice.ts';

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
export interface TakeoverOptions {
  fences: boolean;
  /** Returns the delays before `victim` is fenced, longest first. */
  fenceDelays: (victim: string) => readonly FenceDelay[];
  /** The id of the resource that starts first, which is DRBD unless the disk is shared. */
  drbd: string;
  /**
   * The time that Corosync adds to the token timeout in clusters of more than two nodes (token_coefficient).
   */
  furtherTokenMs?: number;
  /** How long a quorum device may take to vote after a change. */
  voteMs?: number;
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
  likelySeconds: 0.5,
  mostSeconds: 1,
  from: 'the resource agent repeats a refused promotion after a second',
};

/**
 * Returns how long Corosync needs to declare a silent server lost: the token timeout plus the consensus time.
 */
export function detectionMs(
  settings: Settings,
  { furtherTokenMs = 0 }: Pick<TakeoverOptions, 'furtherTokenMs'> = {},
): number {
  const token = numberSetting(settings, 'token') + furtherTokenMs;
  return token + Number(settings['consensus'] ?? consensusMs(token));
}

function fenceDelaysOf({ cause, from }: Takeover, { fences, fenceDelays }: TakeoverOptions): FenceDelay[] {
  return fences && cause === 'node-lost' ? fenceDelays(from).filter(({ seconds }) => seconds > 0) : [];
}

/** The first phases of a takeover, until Pacemaker starts the first resource. */
export function firstPhases(takeover: Takeover, settings: Settings, options: TakeoverOptions): PhaseMarker[] {
  const { cause, from: about, to: on } = takeover;
  const ends = [['resource-starting', options.drbd]] as const;
  if (cause === 'planned') return [phase('release', { on, ends })];
  const delays = fenceDelaysOf(takeover, options);
  const [delay] = delays;
  const delayDetails = delay && {
    setting: delay.setting,
    governedBy: `${delay.setting}=${String(settings[delay.setting] ?? delay.seconds)}`,
    shorten: adviceToShorten(delay),
  };
  const endsOnConfirmation =
    delays.some(({ ofDevice }) => ofDevice !== undefined) && ({ on, ends: [['fence-confirmed']] } as const);
  return [
    phase('detect', { on, about, settings, shorten: fasterDetection(settings) }),
    // The fence phase is not tied to a node by default, because any server may run the fence device.
    ...(options.fences ? [phase('fence', { about, settings, ...delayDetails, ...endsOnConfirmation })] : []),
    phase('decide', { on, ends }),
  ];
}

function adviceToShorten({ setting, ofDevice }: FenceDelay): Advice[] {
  const change = `a smaller ${setting}: the standby takes over sooner`;
  if (ofDevice !== undefined)
    return ofDevice.risk === undefined ? [] : [{ change, risk: ofDevice.risk, source: 'sbd(8)' }];
  const risk = 'in a partition, the standby may win the fence race and cause a needless failover';
  return [{ change, risk, source: 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay' }];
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

function detectionTimer(settings: Settings, options: TakeoverOptions): Timer {
  const token = numberSetting(settings, 'token');
  const ms = detectionMs(settings, options);
  const roundSeconds = tokenRetransmitMs(token) / 1000;
  const silence = `token=${token}: Corosync forms a new membership after this silence`;
  const consensus = `${'consensus' in settings ? 'consensus' : '1.2 times the token'}: Corosync waits this long for the lost server to join (corosync.conf(5))`;
  return {
    name: 'token and consensus',
    phase: 'detect',
    leastSeconds: ms / 1000 - roundSeconds,
    likelySeconds: ms / 1000 - roundSeconds / 2,
    mostSeconds: ms / 1000,
    from: `token=${token} counts from the last token, which was sent up to ${roundSeconds.toFixed(1)} s before the fault; ${'consensus' in settings ? `consensus=${String(settings['consensus'])} follows` : 'the consensus time is 1.2 times as long'}`,
    allowed: [
      { name: 'token', seconds: token / 1000, from: silence },
      { name: 'consensus', seconds: (ms - token) / 1000, from: consensus },
    ],
  };
}

function voteTimer(voteMs: number): Timer {
  return {
    name: 'quorum device',
    phase: 'detect',
    leastSeconds: 0,
    likelySeconds: voteMs / 6000,
    mostSeconds: voteMs / 1000,
    from: 'sync_timeout: Corosync waits for the quorum device, which must also notice that the server is gone',
  };
}

function fencingTimer({ setting, seconds, isRandom = false, ofDevice }: FenceDelay): Timer {
  return {
    name: 'fencing delay',
    phase: 'fence',
    leastSeconds: isRandom ? 0 : seconds,
    likelySeconds: isRandom ? seconds / 2 : seconds,
    mostSeconds: seconds,
    from: `${setting}=${seconds}: ${ofDevice?.why ?? 'the standby waits this long before it fences the active server'}`,
  };
}
