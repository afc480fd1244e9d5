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
  /** It is the time of the device itself, or of a watchdog, and fencing only counts when the manager has confirmed it. */
  ofDevice?: { why: string; risk?: string };
}

/** What a takeover by Pacemaker depends on, beside the setting `token`. */
export interface TakeoverOptions {
  fences: boolean;
  /** The longest one first. */
  fenceDelays: (victim: string) => readonly FenceDelay[];
  /** The id of the resource that starts first, which is DRBD unless the disk is shared. */
  drbd: string;
  /** What Corosync adds to the token for more than two nodes. */
  furtherTokenMs?: number;
  /** How long a quorum device may take to vote after a change. */
  voteMs?: number;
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

const fasterStandby =
  'if the servers lose each other, the standby may be faster, and the service moves without need';

/** How long Corosync takes a silent server for a living one: until the token is lost, then until all others agree. */
export function detectionMs(
  settings: Settings,
  { furtherTokenMs = 0 }: Pick<TakeoverOptions, 'furtherTokenMs'> = {},
): number {
  const token = numberSetting(settings, 'token') + furtherTokenMs;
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
  const delays = delaysOf(takeover, options);
  const [delay] = delays;
  const risk = delay?.ofDevice === undefined ? fasterStandby : delay.ofDevice.risk;
  const governed = delay && {
    setting: delay.setting,
    governedBy: `${delay.setting}=${String(settings[delay.setting] ?? delay.seconds)}`,
    shorten:
      risk === undefined
        ? []
        : [
            {
              change: `a smaller ${delay.setting}: the standby takes over sooner`,
              risk,
              source:
                delay.ofDevice === undefined
                  ? 'pacemaker-fenced(7); pacemaker-schedulerd(7), priority-fencing-delay'
                  : 'sbd(8)',
            },
          ],
  };
  const confirmed =
    delays.some(({ ofDevice }) => ofDevice !== undefined) && ({ on, ends: [['fence-confirmed']] } as const);
  return [
    phase('detect', { on, about, settings, shorten: soonerDead(settings) }),
    // Any server may use the device.
    ...(options.fences ? [phase('fence', { about, settings, ...governed, ...confirmed })] : []),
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
    term('consensus', (detectionMs(settings, options) - token) / 1000, consensus, 'detect'),
    ...voteOf(options).map((vote) => term(vote.name, vote.mostSeconds, vote.from, 'detect')),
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
  const seconds = detectionMs(settings, options) / 1000;
  const roundSeconds = tokenRetransmitMs(token) / 1000;
  return [
    {
      name: 'token and consensus',
      leastSeconds: seconds - roundSeconds,
      likelySeconds: seconds - roundSeconds / 2,
      mostSeconds: seconds,
      from: `token=${token} counts from the last token, which was sent up to ${roundSeconds.toFixed(1)} s before the fault; the consensus time is 1.2 times as long`,
    },
    ...voteOf(options),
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

function voteOf({ voteMs }: TakeoverOptions): Timing['timers'] {
  const from =
    'sync_timeout: Corosync waits for the quorum device, which first has to miss the lost server too';
  return voteMs === undefined
    ? []
    : [
        {
          name: 'quorum device',
          leastSeconds: 0,
          likelySeconds: voteMs / 6000,
          mostSeconds: voteMs / 1000,
          from,
        },
      ];
}

function delayText({ setting, seconds, ofDevice }: FenceDelay): string {
  return `${setting}=${seconds}: ${ofDevice?.why ?? 'the standby waits this long before it fences the active server'}`;
}
