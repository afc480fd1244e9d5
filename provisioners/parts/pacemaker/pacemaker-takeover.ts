import type { Timing } from '../../../lab/stack/prediction.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { PhaseName } from '../../../lab/results/phases.ts';
import type { Budget, PhaseMarker, Settings, Takeover } from '../../../lab/stack.ts';
import { soonerDead } from '../cluster/advice.ts';
import { consensusMs, tokenRetransmitMs } from './corosync.ts';

/** What a takeover by Pacemaker depends on, beside the setting `token`. */
export interface PacemakerCluster {
  fences: boolean;
  /** How long the standby waits before it fences the active server. */
  fencingDelaySeconds?: number;
  /** Phases in which the members of the group start. */
  starts: readonly PhaseName[];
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
/** Time between two tries of the agent's promotion while DRBD refuses it (ocf:linbit:drbd, drbd_promote). */
const promoteAgainSeconds = 1;

/** How long Corosync takes a silent server for a living one: until the token is lost, then until all others agree. */
export function detectionMs(settings: Settings): number {
  const token = numberSetting(settings, 'token');
  return token + Number(settings['consensus'] ?? consensusMs(token));
}

/** The first phases of a takeover, until Pacemaker starts the first resource. */
export function takeoverBegins(
  { cause, from, to }: Takeover,
  settings: Settings,
  { fences, fencingDelaySeconds = 0 }: PacemakerCluster,
): PhaseMarker[] {
  if (cause === 'planned') return [phase('release', { on: to })];
  const detect = phase('detect', {
    on: to,
    about: from,
    settings,
    shorten: soonerDead(settings),
  });
  return [
    detect,
    ...(fences ? [phase('fence', { on: to, about: from, settings, ...delayed(fencingDelaySeconds) })] : []),
    phase('decide', { on: to }),
  ];
}

/** What governs the fencing of an active server, where the standby waits first. */
function delayed(seconds: number): Pick<PhaseMarker, 'governedBy' | 'shorten'> {
  if (seconds === 0) return {};
  return {
    governedBy: `fencing.delay=${seconds}`,
    shorten: [
      {
        change: 'a smaller fencing.delay: the standby takes over as much sooner',
        risk: 'if the servers lose each other, the standby may be faster, and the service moves without need',
        source: 'pacemaker-schedulerd(7), priority-fencing-delay',
      },
    ],
  };
}

/** How long the service is away at most, term by term; the patience of clients comes on top. */
export function awayTerms(
  { cause, emulated }: Takeover,
  settings: Settings,
  { fences, fencingDelaySeconds = 0, starts }: PacemakerCluster,
): Budget['terms'] {
  const host = emulated ? 'emulated' : 'accelerated';
  const token = numberSetting(settings, 'token');
  const until =
    cause === 'node-lost'
      ? [
          {
            name: 'token',
            seconds: token / 1000,
            from: `token=${token}: Corosync forms a new membership after this silence`,
            phases: ['detect'],
          },
          {
            name: 'consensus',
            seconds: (detectionMs(settings) - token) / 1000,
            from: `${'consensus' in settings ? 'consensus' : '1.2 times the token'}: Corosync waits this long for the lost server to join (corosync.conf(5))`,
            phases: ['detect'],
          },
          {
            name: 'another try',
            seconds: promoteAgainSeconds,
            from: 'the resource agent repeats a refused promotion after a second',
            phases: ['promote'],
          },
          ...(fences && fencingDelaySeconds > 0
            ? [
                {
                  name: 'fencing delay',
                  seconds: fencingDelaySeconds,
                  from: `fencing.delay=${fencingDelaySeconds}: the active server survives if the servers lose each other`,
                  phases: ['fence'],
                },
              ]
            : []),
          ...(fences
            ? [
                {
                  name: 'fence',
                  seconds: fenceSeconds[host],
                  from: `allowance for switching the lost server off and on, on ${host} machines`,
                  phases: ['fence'],
                },
              ]
            : []),
        ]
      : [
          {
            name: 'release',
            seconds: releaseSeconds[host],
            from: 'allowance for stopping the group and demoting DRBD',
            phases: ['release'],
          },
        ];
  // The election comes before the fencing, the decision about the group after it.
  const deciding = cause === 'planned' ? [] : fences ? ['fence', 'decide'] : ['decide'];
  return [
    ...until,
    {
      name: 'takeover',
      seconds: resourcesSeconds[host],
      from: `allowance for the election, for promoting DRBD and for starting the group, on ${host} machines`,
      phases: [...deciding, 'promote', ...starts],
    },
  ];
}

/**
 * The timers of a takeover. The fence agent has none: it waits for the host alone, so its time is work, as that of the other
 * agents. A planned takeover has no timers, only agents.
 */
export function takeoverTimers(
  { cause }: Takeover,
  settings: Settings,
  { fences, fencingDelaySeconds = 0 }: PacemakerCluster,
): Timing['timers'] {
  if (cause === 'planned') return [];
  const token = numberSetting(settings, 'token');
  const seconds = detectionMs(settings) / 1000;
  const roundSeconds = tokenRetransmitMs(token) / 1000;
  const delaySeconds = fences ? fencingDelaySeconds : 0;
  return [
    {
      name: 'token and consensus',
      leastSeconds: seconds - roundSeconds,
      likelySeconds: seconds - roundSeconds / 2,
      mostSeconds: seconds,
      from: `token=${token} counts from the last token, which was sent up to ${roundSeconds.toFixed(1)} s before the fault; the consensus time is 1.2 times as long`,
    },
    ...(delaySeconds === 0
      ? []
      : [
          {
            name: 'fencing delay',
            leastSeconds: delaySeconds,
            likelySeconds: delaySeconds,
            mostSeconds: delaySeconds,
            from: `fencing.delay=${delaySeconds}: the standby waits this long before it fences the active server`,
          },
        ]),
    {
      name: 'another try',
      leastSeconds: 0,
      likelySeconds: promoteAgainSeconds / 2,
      mostSeconds: promoteAgainSeconds,
      from: 'the resource agent repeats a refused promotion after a second',
    },
  ];
}
