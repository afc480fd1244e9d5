import type { Timing } from '../../../lab/stack/prediction.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Budget, PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { soonerDead } from '../cluster/advice.ts';
import { consensusMs, tokenRetransmitMs } from './corosync.ts';

/** A time for which the standby waits before it fences a server. */
export interface FenceDelay {
  setting: string;
  seconds: number;
  /** Any time up to that. */
  isRandom?: boolean;
}

/** What a takeover by Pacemaker depends on, beside the setting `token`. */
export interface TakeoverOptions {
  fences: boolean;
  /** The longest one first. */
  fenceDelays: (victim: string) => readonly FenceDelay[];
  /** The id of the DRBD resource. */
  drbd: string;
}

/**
 * How long Pacemaker and its agents may take, in seconds: a new designated controller is elected, decides, notifies and promotes
 * DRBD, and starts the group, each step several processes. Emulated machines took 19 to 38 s, half of it the NFS server's.
 */
const resourcesSeconds = { emulated: 39, accelerated: 10 };
/** Pacemaker decides to fence, starts its agent, and the host resets the machine. */
const fenceSeconds = { emulated: 10, accelerated: 5 };
/** Stopping the group and demoting DRBD. */
const releaseSeconds = { emulated: 30, accelerated: 10 };
/** While DRBD refuses the promotion (ocf:linbit:drbd, drbd_promote). */
const anotherTry = {
  name: 'another try',
  leastSeconds: 0,
  likelySeconds: 0.5,
  mostSeconds: 1,
  from: 'the resource agent repeats a refused promotion after a second',
};

/** How long Corosync takes a silent server for a living one: until the token is lost, then until all others agree. */
export function detectionMs(settings: Settings): number {
  const token = numberSetting(settings, 'token');
  return token + Number(settings['consensus'] ?? consensusMs(token));
}

function delaysOf({ cause, from }: Takeover, { fences, fenceDelays }: TakeoverOptions): FenceDelay[] {
  return fences && cause === 'node-lost' ? fenceDelays(from).filter(({ seconds }) => seconds > 0) : [];
}

/** The first phases of a takeover, until Pacemaker starts the first resource. */
export function takeoverBegins(
  takeover: Takeover,
  settings: Settings,
  options: TakeoverOptions,
): PhaseMarker[] {
  const { cause, from: about, to: on } = takeover;
  const ends = [['resource-starting', options.drbd]] as const;
  if (cause === 'planned') return [phase('release', { on, ends })];
  const [delay] = delaysOf(takeover, options);
  const governed = delay && {
    governedBy: `${delay.setting}=${String(settings[delay.setting] ?? delay.seconds)}`,
    shorten: [
      {
        change: `a smaller ${delay.setting}: the standby takes over sooner`,
        risk: 'if the servers lose each other, the standby may be faster, and the service moves without need',
        source: 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay',
      },
    ],
  };
  return [
    phase('detect', { on, about, settings, shorten: soonerDead(settings) }),
    ...(options.fences ? [phase('fence', { on, about, settings, ...governed })] : []),
    phase('decide', { on, ends }),
  ];
}

/** How long the service is away at most, term by term. @param starts the phases in which it starts */
export function awayTerms(
  takeover: Takeover,
  settings: Settings,
  options: TakeoverOptions,
  starts: readonly string[],
): Budget['terms'] {
  const host = takeover.emulated ? 'emulated' : 'accelerated';
  const term = (
    name: string,
    seconds: number,
    from: string,
    ...phases: string[]
  ): Budget['terms'][number] => ({ name, seconds, from, phases });
  const from = `allowance for the election, for promoting DRBD and for starting the group, on ${host} machines`;
  if (takeover.cause === 'planned')
    return [
      term('release', releaseSeconds[host], 'allowance for stopping the group and demoting DRBD', 'release'),
      term('takeover', resourcesSeconds[host], from, ...starts),
    ];
  const token = numberSetting(settings, 'token');
  const consensus = `${'consensus' in settings ? 'consensus' : '1.2 times the token'}: Corosync waits this long for the lost server to join (corosync.conf(5))`;
  const fencing = options.fences ? ['fence'] : [];
  return [
    term(
      'token',
      token / 1000,
      `token=${token}: Corosync forms a new membership after this silence`,
      'detect',
    ),
    term('consensus', (detectionMs(settings) - token) / 1000, consensus, 'detect'),
    term(anotherTry.name, anotherTry.mostSeconds, anotherTry.from, 'promote'),
    ...delaysOf(takeover, options).map((delay) =>
      term('fencing delay', delay.seconds, delayText(delay), 'fence'),
    ),
    ...fencing.map((name) =>
      term(
        name,
        fenceSeconds[host],
        `allowance for switching the lost server off and on, on ${host} machines`,
        name,
      ),
    ),
    // The election comes before the fencing, the decision about the group after it.
    term('takeover', resourcesSeconds[host], from, ...fencing, 'decide', ...starts),
  ];
}

/** The timers of a takeover. The time of the fence agent is work, like that of other agents. A planned takeover has no timers. */
export function takeoverTimers(
  takeover: Takeover,
  settings: Settings,
  options: TakeoverOptions,
): Timing['timers'] {
  if (takeover.cause === 'planned') return [];
  const token = numberSetting(settings, 'token');
  const seconds = detectionMs(settings) / 1000;
  const roundSeconds = tokenRetransmitMs(token) / 1000;
  return [
    {
      name: 'token and consensus',
      leastSeconds: seconds - roundSeconds,
      likelySeconds: seconds - roundSeconds / 2,
      mostSeconds: seconds,
      from: `token=${token} counts from the last token, which was sent up to ${roundSeconds.toFixed(1)} s before the fault; the consensus time is 1.2 times as long`,
    },
    ...delaysOf(takeover, options).map((delay) => ({
      name: 'fencing delay',
      leastSeconds: delay.isRandom === true ? 0 : delay.seconds,
      likelySeconds: delay.isRandom === true ? delay.seconds / 2 : delay.seconds,
      mostSeconds: delay.seconds,
      from: delayText(delay),
    })),
    anotherTry,
  ];
}

function delayText({ setting, seconds }: FenceDelay): string {
  return `${setting}=${seconds}: the standby waits this long before it fences the active server`;
}
