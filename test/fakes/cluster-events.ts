import { withDetails } from '../../lab/results/event-details.ts';
import type { EventKind } from '../../lab/results/event-kinds.ts';
import type { TimelineEvent } from '../../lab/results/timeline.ts';
import { parseDrbdEvent } from '../../provisioners/parts/cluster/drbd-events.ts';

export function event(
  seconds: number,
  node: string,
  kind: EventKind,
  subject?: string,
  text: string = kind,
): TimelineEvent {
  const source = kind.startsWith('fault-') ? 'lab' : 'cluster';
  return withDetails({
    atMs: 1000 * seconds,
    uncertaintyMs: 0,
    source,
    node,
    kind,
    text,
    ...(subject !== undefined && { subject }),
  });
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
