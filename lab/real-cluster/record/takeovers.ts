import type { Step, StepEnd, TakeoverSteps } from '../../results/cluster/cluster-facts.ts';
import { eventsDuring, type Period, type TimelineEvent } from '../../results/events/timeline.ts';
import type { SeenTakeover } from '../../results/measurement.ts';
import type { HoldingPeriod } from '../../results/record.ts';
import { holdingPeriodsOf } from '../../run/analysis/service-holders.ts';
import type { Settings } from '../../stack.ts';
import type { ManagerProgram } from '../../software/manager-program.ts';
import { replicaShows } from '../../software/replications.ts';
import { isFromReplica } from '../../results/state/replica-state.ts';

/** Who held the address and the primary role. */
export interface HeldRoles {
  exclusive: HoldingPeriod[];
  /**
   * What several servers held when the measurement began. That may be on purpose, as with anycast or with two
   * primaries, so it is no sign of a split brain, nor of a takeover.
   */
  shared: HoldingPeriod[];
}

export function heldRolesOf(events: readonly TimelineEvent[], beganMs: number, endMs: number): HeldRoles {
  const all = holdingPeriodsOf(events, endMs);
  const atStart = all.filter(({ fromMs, toMs }) => fromMs <= beganMs && toMs > beganMs);
  const isShared = ({ of, subject }: HoldingPeriod): boolean =>
    atStart.filter((each) => each.of === of && each.subject === subject).length > 1;
  return { exclusive: all.filter((period) => !isShared(period)), shared: atStart.filter(isShared) };
}

/** Addresses or volumes that reach a server within this time belong to one takeover. */
const sameTakeoverMs = 30_000;
/** A takeover may be logged this long before or after the outage that the clients saw. */
export const takeoverSlackMs = 1000;

export interface Takeovers {
  seen: SeenTakeover[];
  /** A server got the service, but nothing shows that the clients followed it there. */
  doubtful: SeenTakeover[];
}

/** What shows that the clients have moved. */
interface SignsOfMove {
  beganMs: number;
  acknowledgedMs: readonly number[];
  outages: readonly Period[];
  events: readonly TimelineEvent[];
}

/**
 * Returns each time that another server got the service. It counts only if a write succeeded while that
 * server held it. A takeover is certain if the clients had an outage around it, or if lab saw the previous
 * server give the service up. Otherwise it is doubtful, because the previous server may still be serving.
 */
export function takeoversOf(
  periods: readonly HoldingPeriod[],
  { beganMs, acknowledgedMs, outages, events }: SignsOfMove,
): Takeovers {
  const sign = periods.some(({ of }) => of === 'address') ? 'address' : 'replica';
  const served = periods.filter(
    ({ of, fromMs, toMs }) => of === sign && acknowledgedMs.some((ms) => ms > fromMs && ms < toMs),
  );
  const wasLostFromSight = ({ node, toMs }: HoldingPeriod): boolean =>
    events.some((event) => event.kind === 'contact-lost' && event.node === node && event.atMs === toMs);
  const takeovers: Takeovers = { seen: [], doubtful: [] };
  for (const [n, { node: to, subject, fromMs: atMs }] of served.entries()) {
    const previous = served.slice(0, n).findLast((each) => each.subject === subject);
    const last = takeovers.seen.at(-1);
    const isSameTakeover = last?.to === to && atMs - last.atMs < sameTakeoverMs;
    if (atMs <= beganMs || previous?.node === to || isSameTakeover) continue;
    const sinceMs = (previous?.toMs ?? atMs) - takeoverSlackMs;
    const hadOutage = outages.some(
      ({ startMs, endMs }) => endMs > sinceMs && startMs < atMs + takeoverSlackMs,
    );
    const isCertain = hadOutage || (previous !== undefined && !wasLostFromSight(previous));
    takeovers[isCertain ? 'seen' : 'doubtful'].push({ from: previous?.node ?? null, to, atMs });
  }
  return takeovers;
}

/** A client cannot see which server has accepted its connection, but the holder of the address is known. */
export function withAcceptingServers(
  events: readonly TimelineEvent[],
  periods: readonly HoldingPeriod[],
): TimelineEvent[] {
  return events.map((event) => {
    if (event.kind !== 'connection-accepted') return event;
    const atMs = event.atMs + event.uncertaintyMs;
    const holders = periods.filter(
      ({ of, fromMs, toMs }) => of === 'address' && fromMs <= atMs && atMs <= toMs,
    );
    const [node, other] = new Set(holders.map((holder) => holder.node));
    return node === undefined || other !== undefined ? event : { ...event, node };
  });
}

export interface TakeoverEvidence {
  manager: ManagerProgram;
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
    return [
      { cause: 'node-lost' as const, to, steps: [...stepsAfterLoss(to, evidence), ...later] },
      { cause: 'planned' as const, to, steps: [...releaseSteps(to, servers, evidence), ...later] },
    ];
  });
}

const takeoverBegins = (node: string): StepEnd[] => [
  { kind: 'takeover-begun', node },
  { kind: 'resource-starting', node },
];

function releaseSteps(to: string, servers: readonly string[], evidence: TakeoverEvidence): Step[] {
  if (evidence.manager.logsOfResources !== 'nothing')
    return [{ name: 'release', ends: [...takeoverBegins(to), { kind: 'became-master', node: to }] }];
  const ends = servers.filter((node) => node !== to).map((node) => ({ kind: 'demoted', node }));
  return [{ name: 'release', ends }, ...reactorSteps(to, evidence)];
}

/** drbd-reactor waits before it starts the services, so that a better server can come first. */
function reactorSteps(to: string, { events }: TakeoverEvidence): Step[] {
  const starts = events.filter(({ node, shows }) => node === to && shows === 'services-starting');
  const ends = [...new Set(starts.map(({ text }) => text))].map((text) => ({ kind: 'log', node: to, text }));
  return ends.length === 0 ? [] : [{ name: 'decide', ends }];
}

function stepsAfterLoss(to: string, evidence: TakeoverEvidence): Step[] {
  const { manager, events } = evidence;
  const hasFenced = manager.logsFencing && events.some(({ kind }) => kind === 'fence-confirmed');
  const fence = hasFenced ? [{ name: 'fence', ends: [{ kind: 'fence-confirmed' }] }] : [];
  const decide = manager.hasScheduler
    ? [{ name: 'decide', ends: takeoverBegins(to) }]
    : reactorSteps(to, evidence);
  return [detectionStep(to, evidence), ...fence, ...decide];
}

function detectionStep(to: string, { manager, knowsDetection, settings }: TakeoverEvidence): Step {
  const ends = [{ kind: manager.detectionEndsWith ?? 'peer-dead', node: to }];
  const setting = ['deadtime', 'token', 'advert_int', 'drbd.ping-int'].find((name) => name in settings);
  if (!knowsDetection || setting === undefined) return { name: 'detect', ends };
  const missed = settings['down_timer_adverts'];
  if (missed === undefined) return { name: 'detect', ends, setting };
  const governedBy = `advert_int=${settings['advert_int']}, down_timer_adverts=${missed}`;
  return { name: 'detect', ends, setting, governedBy };
}

const milestones = [
  { name: 'address', isEnd: ({ kind }: TimelineEvent) => kind === 'address-added' },
  {
    name: 'promote',
    isEnd: (event: TimelineEvent) =>
      event.kind === 'promoted' && isFromReplica(event) && !replicaShows(event, 'initial-state'),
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
  const steps = reached.flatMap(({ name, event }, n): Step[] => {
    const sinceMs = reached[n - 1]?.event.atMs ?? -Infinity;
    const own = inStalls.find((each) => each.includes(event)) ?? [];
    const earlier = name === 'mount' ? stepsBeforeMount(own, sinceMs, event.atMs) : [];
    return [...earlier, { name, ends: [{ kind: event.kind, node: to }] }];
  });
  const ends = endsOfStart(to, manager, inStalls);
  if (ends.length === 0) return steps;
  // If the address starts last, its step would get the time of all the unobserved resources before it. So it
  // becomes part of the step `serve`.
  const isAddressLast = manager.logsOfResources !== 'takeover' && reached.at(-1)?.name === 'address';
  return [...(isAddressLast ? steps.slice(0, -1) : steps), { name: 'serve', ends }];
}

/** Other resources that start within this time are not worth a step. */
const notableStartMs = 1000;

/** A file system may have to wait for other resources, such as a volume group or an iSCSI session. */
function stepsBeforeMount(events: readonly TimelineEvent[], sinceMs: number, mountedMs: number): Step[] {
  const [first, ...later] = events.filter(
    ({ kind, atMs }) => kind === 'resource-starting' && atMs > sinceMs && atMs < mountedMs,
  );
  const last = later.at(-1);
  if (first === undefined || last === undefined || last.atMs - first.atMs < notableStartMs) return [];
  const { kind, node, subject } = last;
  return [{ name: 'other-resources', ends: [{ kind, node, subject }] }];
}

/**
 * Returns the events that show that the service has started.
 * @param inStalls the server's events in each stall
 */
function endsOfStart(node: string, manager: ManagerProgram, inStalls: readonly TimelineEvent[][]): StepEnd[] {
  switch (manager.logsOfResources) {
    case 'begin-and-end':
      return inStalls
        .flatMap((events) => events.findLast(({ kind }) => kind === 'resource-started') ?? [])
        .map(({ kind, text }) => ({ kind, node, text }));
    case 'begin':
      // A client may be answered before the last script has ended.
      return ['takeover-complete', 'connection-accepted'].map((kind) => ({ kind, node }));
    case 'takeover': {
      // Nothing logs what the user's script does, but the kernel says when the NFS server starts.
      const start = inStalls.flat().find(({ kind }) => kind === 'grace-begun' || kind === 'grace-ended');
      return start === undefined ? [] : [{ kind: start.kind, node }];
    }
    case 'nothing':
      return [];
  }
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
