import { withEffectsOfName } from '../../lab/store/migrations/older-effects.ts';
import { withDetails } from '../../lab/software/event-details.ts';
import type { EventKind } from '../../lab/results/events/event-kinds.ts';
import type { TimelineEvent } from '../../lab/results/events/timeline.ts';
import { parseDrbdEvent } from '../../lab/software/drbd/log.ts';

/** The event of a fault gets the effects of the built-in fault that `subject` names. */
export function event(
  seconds: number,
  node: string,
  kind: EventKind,
  subject?: string,
  text: string = kind,
): TimelineEvent {
  const source = kind.startsWith('fault-') ? 'lab' : 'cluster';
  const made = withDetails<TimelineEvent>({
    atMs: 1000 * seconds,
    uncertaintyMs: 0,
    source,
    node,
    kind,
    text,
    ...(subject !== undefined && { subject }),
  });
  return withEffectsOfName(made);
}

/** @param change the end of a line of `drbdsetup events2`, such as `role:Primary` or `disk:Diskless` */
export function drbd(seconds: number, node: string, change: string): TimelineEvent {
  const objects = {
    role: 'resource name:r0',
    connection: 'connection name:r0',
    disk: 'device name:r0 volume:0',
  };
  const object =
    Object.entries(objects).find(([field]) => change.startsWith(field))?.[1] ??
    'peer-device name:r0 volume:0';
  const { kind = 'log', text = '' } = parseDrbdEvent(`change ${object} ${change}`) ?? {};
  return withDetails({ ...event(seconds, node, kind, 'r0'), source: 'drbd', text });
}

/** What the monitors report at the start: nfs01 is active. */
export const healthy = [
  drbd(0, 'nfs01', 'role:Primary'),
  drbd(0, 'nfs02', 'role:Secondary'),
  event(0, 'nfs01', 'service-holder'),
];

/**
 * Pacemaker on nfs02 starts an export and the address, the monitor of the export fails, and both are stopped
 * again.
 * @param options.withAddress false for a resource that the service does not need
 */
export function restarts(
  rounds: number,
  { from = 1, every = 0.6, withAddress = true } = {},
): TimelineEvent[] {
  const ofAddress = (at: number): TimelineEvent[] => [
    event(at, 'nfs02', 'resource-starting', 'vip'),
    { ...event(at + 0.01, 'nfs02', 'address-added', '10.0.0.50'), source: 'kernel' },
    event(at + 0.02, 'nfs02', 'resource-started', 'vip'),
    { ...event(at + 0.2, 'nfs02', 'address-removed', '10.0.0.50'), source: 'kernel' },
  ];
  const monitorFailed = 'warning: Unexpected result (not running) was recorded for monitor of share on nfs02';
  return Array.from({ length: rounds }, (_, n) => from + n * every)
    .flatMap((at) => [
      event(at, 'nfs02', 'resource-starting', 'share'),
      event(at + 0.05, 'nfs02', 'resource-started', 'share'),
      ...(withAddress ? ofAddress(at + 0.1) : []),
      event(at + 0.15, 'nfs02', 'log', undefined, 'exportfs(share): ERROR: /srv not exported to sv02'),
      event(at + 0.2, 'nfs02', 'log', undefined, monitorFailed),
    ])
    .sort((a, b) => a.atMs - b.atMs);
}

/** The syslog of nfs01 while Pacemaker restarts an export every second. */
export function syslogOfRestarts(rounds: number): string {
  const round = [
    'pacemaker-controld[1]:  notice: Requesting local execution of start operation for share on nfs01',
    'pacemaker-controld[1]:  notice: Result of start operation for share on nfs01: ok',
    'exportfs(share)[2]: ERROR: /srv not exported to sv02',
  ];
  const stamp = (seconds: number) => new Date(Date.UTC(2035, 0, 1, 0, 0, seconds)).toISOString();
  return Array.from({ length: rounds }, (_, n) => round.map((line) => `${stamp(n)} nfs01 ${line}\n`))
    .flat()
    .join('');
}
