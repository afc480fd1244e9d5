import type { ClusterFacts, Step, StepEnd, TakeoverSteps } from '../../results/cluster/cluster-facts.ts';
import { eventsDuring, type Period, type TimelineEvent } from '../../results/events/timeline.ts';
import type { SeenTakeover } from '../../results/measurement.ts';
import type { HoldingPeriod } from '../../results/record.ts';
import { holdingPeriodsOf } from '../../run/analysis/service-holders.ts';
import type { Settings } from '../../stack.ts';

/**
 * Returns who held the address and the primary role. What two servers held before the measurement began, such
 * as DRBD with two primaries, is shared on purpose, and is left out.
 */
export function tenuresOf(events: readonly TimelineEvent[], beganMs: number, endMs: number): HoldingPeriod[] {
  const all = holdingPeriodsOf(events, endMs);
  const atStart = all.filter(({ fromMs, toMs }) => fromMs <= beganMs && toMs > beganMs);
  const isShared = ({ of, subject }: HoldingPeriod): boolean =>
    atStart.filter((each) => each.of === of && each.subject === subject).length > 1;
  return all.filter((period) => !isShared(period));
}

/** Addresses or volumes that reach a server within this time belong to one takeover. */
const sameTakeoverMs = 30_000;

/**
 * Returns each time that another server got the service. An attempt counts only if a write succeeded
 * meanwhile.
 * @param acknowledgedMs when writes were acknowledged
 */
export function takeoversSeen(
  tenures: readonly HoldingPeriod[],
  acknowledgedMs: readonly number[],
  beganMs: number,
): SeenTakeover[] {
  const sign = tenures.some(({ of }) => of === 'address') ? 'address' : 'replica';
  const served = tenures.filter(
    ({ of, fromMs, toMs }) => of === sign && acknowledgedMs.some((ms) => ms > fromMs && ms < toMs),
  );
  const takeovers: SeenTakeover[] = [];
  for (const [n, { node: to, subject, fromMs: atMs }] of served.entries()) {
    const from = served.slice(0, n).findLast((each) => each.subject === subject)?.node ?? null;
    const last = takeovers.at(-1);
    const isTold = last?.to === to && atMs - last.atMs < sameTakeoverMs;
    if (atMs > beganMs && from !== to && !isTold) takeovers.push({ from, to, atMs });
  }
  return takeovers;
}

/** A client cannot see which server has accepted its connection, but the holder of the address is known. */
export function withAcceptingServers(
  events: readonly TimelineEvent[],
  tenures: readonly HoldingPeriod[],
): TimelineEvent[] {
  return events.map((event) => {
    if (event.kind !== 'connection-accepted') return event;
    const atMs = event.atMs + event.uncertaintyMs;
    const holders = tenures.filter(
      ({ of, fromMs, toMs }) => of === 'address' && fromMs <= atMs && atMs <= toMs,
    );
    const [node, other] = new Set(holders.map((holder) => holder.node));
    return node === undefined || other !== undefined ? event : { ...event, node };
  });
}

export interface TakeoverEvidence {
  manager: ClusterFacts['manager'];
  /** True if the cluster's timers of detection are known. */
  knowsDetection: boolean;
  settings: Settings;
  events: readonly TimelineEvent[];
  stalls: readonly Period[];
}

/**
 * A stack describes its takeover. A real cluster does not, so the steps are those that its servers have
 * reported.
 */
export function describeTakeovers(servers: readonly string[], evidence: TakeoverEvidence): TakeoverSteps[] {
  return servers.flatMap((to) => {
    const later = [...startSteps(to, evidence), ...clientSteps(to, evidence.settings)];
    const begins = takeoverBegins(to);
    const release = { name: 'release', ends: [...begins, { kind: 'became-master', node: to }] };
    return [
      { cause: 'node-lost' as const, to, steps: [...stepsAfterLoss(to, evidence), ...later] },
      {
        cause: 'planned' as const,
        to,
        steps: [...(evidence.manager === 'other' ? [] : [release]), ...later],
      },
    ];
  });
}

const takeoverBegins = (node: string): StepEnd[] => [
  { kind: 'takeover-begun', node },
  { kind: 'resource-starting', node },
];

function stepsAfterLoss(to: string, { manager, knowsDetection, settings, events }: TakeoverEvidence): Step[] {
  const setting = ['deadtime', 'token', 'advert_int'].find((name) => name in settings);
  const ends = [{ kind: manager === 'keepalived' ? 'became-master' : 'peer-dead', node: to }];
  // Without its timer, nothing shows how much of the time before the detection was spent on it.
  const detect = knowsDetection && setting !== undefined ? [{ name: 'detect', ends, setting }] : [];
  if (manager !== 'pacemaker') return detect;
  const hasFenced = events.some(({ kind }) => kind === 'fence-confirmed');
  const fence = hasFenced ? [{ name: 'fence', ends: [{ kind: 'fence-confirmed' }] }] : [];
  return [...detect, ...fence, { name: 'decide', ends: takeoverBegins(to) }];
}

const milestones = [
  { name: 'address', isEnd: ({ kind }: TimelineEvent) => kind === 'address-added' },
  {
    name: 'promote',
    isEnd: ({ kind, drbd }: TimelineEvent) => kind === 'promoted' && drbd?.['change'] === 'change',
  },
  { name: 'mount', isEnd: ({ kind }: TimelineEvent) => kind === 'mounted' },
];

function startSteps(to: string, { manager, events, stalls }: TakeoverEvidence): Step[] {
  const isChangeOnServer = ({ node, shows }: TimelineEvent): boolean => node === to && shows !== 'as-found';
  const inStalls = stalls.map((stall) => eventsDuring(events, stall).filter(isChangeOnServer));
  const reached = milestones
    .flatMap(({ name, isEnd }) => {
      const event = inStalls.flat().find(isEnd);
      return event === undefined ? [] : { name, event };
    })
    .sort((a, b) => a.event.atMs - b.event.atMs);
  const steps = reached.map(({ name, event }): Step => ({ name, ends: [{ kind: event.kind, node: to }] }));
  const ends = endsOfStart(to, manager, inStalls);
  if (ends.length === 0) return steps;
  // An address that starts last would get the time of everything before it.
  const isAddressLast = manager !== 'keepalived' && reached.at(-1)?.name === 'address';
  return [...(isAddressLast ? steps.slice(0, -1) : steps), { name: 'serve', ends }];
}

/**
 * Returns the events that show that the service has started.
 * @param inStalls the server's events in each stall
 */
function endsOfStart(
  node: string,
  manager: ClusterFacts['manager'],
  inStalls: readonly TimelineEvent[][],
): StepEnd[] {
  if (manager === 'pacemaker')
    return inStalls
      .flatMap((events) => events.findLast(({ kind }) => kind === 'resource-started') ?? [])
      .map(({ kind, text }) => ({ kind, node, text }));
  // heartbeat does not log the end of its last script, and a client may be answered before it has ended.
  if (manager === 'heartbeat')
    return ['takeover-complete', 'connection-accepted'].map((kind) => ({ kind, node }));
  // Nothing logs what a script of keepalived does, but the kernel says when the NFS server starts.
  const start = inStalls.flat().find(({ kind }) => kind === 'grace-begun' || kind === 'grace-ended');
  return start === undefined || manager !== 'keepalived' ? [] : [{ kind: start.kind, node }];
}

function clientSteps(to: string, settings: Settings): Step[] {
  const reconnect = { name: 'reconnect', ends: [], governedBy: 'lab sees no packets, so it cannot tell why' };
  if (!(Number(settings['nfs.version']) >= 4)) return [reconnect];
  const seconds = settings['nfs.graceTime'];
  const grace = {
    name: 'grace',
    ends: [{ kind: 'grace-ended', node: to }],
    ...(seconds !== undefined && {
      governedBy: `the last client to reclaim its locks, or at most ${seconds} s`,
    }),
  };
  return [
    reconnect,
    grace,
    { name: 'resume', ends: [], governedBy: "the client's retry after the grace period" },
  ];
}
