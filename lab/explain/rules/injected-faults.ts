import { inSeconds } from '../../results/figures.ts';
import { isInSync } from '../../results/state/replica-state.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Claim } from '../claim.ts';
import {
  after,
  before,
  between,
  longWaitMs,
  managerActivity,
  matches,
  nextMs,
  type Pattern,
} from '../evidence/events.ts';
import { progress } from '../evidence/progress.ts';
import { atStart, during, type Stall } from '../evidence/stall.ts';
import { serverAt } from '../evidence/states.ts';
import { hitsFencing, type FaultEffects } from '../../results/events/fault-effects.ts';

/** A client that is only slowed down writes again within this time after the end of a fault. */
const promptMs = 1500;

/** lab has broken something as the stall began, and the cluster does not react: not at all, or only late. */
export function lastingFault(stall: Stall): Claim[] {
  const faults = between(stall, stall.startMs - longWaitMs, stall.startMs + 1000, {
    kind: ['fault-injected', 'fault-struck'],
  });
  return faults.flatMap((fault): Claim[] => {
    const { node, subject = '', atMs } = fault;
    if (isNeverLasting(fault.effects)) return [];
    const liftedMs = nextMs(stall, atMs, { kind: 'fault-lifted', node, subject });
    const reaction = reactionTo(fault, liftedMs, stall);
    const claim = {
      fromMs: atMs,
      strength: 'differs',
      phase: 'outage',
      server: node,
      setting: 'the fault itself',
    } as const;
    if (reaction !== undefined && reaction.atMs < Math.min(liftedMs, stall.endMs)) {
      const isLate =
        reaction.kind === 'resource-stopping' &&
        reaction.atMs - atMs >= longWaitMs &&
        isBlocking(fault, stall);
      return isLate
        ? [
            {
              ...claim,
              toMs: reaction.atMs,
              because: `the cluster reacts to the fault only after ${inSeconds(reaction.atMs - atMs)}`,
            },
          ]
        : [];
    }
    if (!endsWithStall(fault, liftedMs, stall)) return [];
    const because = seesActions(stall)
      ? 'the cluster neither restarts nor moves the service while the fault lasts'
      : 'the service does not return while the fault lasts';
    return [
      {
        ...claim,
        toMs: liftedMs,
        because,
        remedy: remedyFor(fault, stall),
        isRoutine: liftedMs - atMs < 2 * longWaitMs,
      },
    ];
  });
}

const seesActions = ({ manager }: Stall): boolean => manager.logsOfResources !== 'nothing';

/** What lab sees of a cluster manager's work, even if it cannot read its log. */
const effectsOfActions: Pattern[] = [progress, { kind: ['address-removed', 'demoted', 'fenced'] }];

/**
 * Returns what the cluster first did about a fault. If the service simply continues on its server when the fault
 * ends, it does not matter that the cluster has noticed the fault.
 */
function reactionTo({ atMs }: TimelineEvent, liftedMs: number, stall: Stall): TimelineEvent | undefined {
  const isOverAtOnce = !stall.open && Math.abs(stall.endMs - liftedMs) <= promptMs;
  const isRiddenOut =
    isOverAtOnce && between(stall, atMs, stall.endMs, progress, { kind: 'fenced' }).length === 0;
  const notices = ['peer-late', 'token-lost', ...(isRiddenOut ? ['peer-dead', 'quorum-lost'] : [])];
  const isActivity: Pattern = (each) => matches(each, managerActivity) && !notices.includes(each.kind);
  return after(
    stall,
    atMs,
    isActivity,
    { shows: 'monitor-result' },
    ...(seesActions(stall) ? [] : effectsOfActions),
  );
}

/**
 * The cluster has to react to a fault that takes a server out of it, so that is never the reason why a stall
 * lasts. Nor is a fault of the fence device.
 */
function isNeverLasting(effects: FaultEffects = {}): boolean {
  const goesDown = effects.power !== undefined && effects.power !== 'frozen';
  return goesDown || effects.leavesCluster === true || hitsFencing(effects);
}

/** A fault that is not known to block the clients must be seen to end with the stall. */
function isBlocking(fault: TimelineEvent, stall: Stall): boolean {
  const { node, effects, atMs } = fault;
  const isAtStart = atStart(stall, { atMs }).includes(fault);
  return isAtStart && (node === stall.holder || node === stall.client) && effects?.blocksClients === true;
}

function endsWithStall(fault: TimelineEvent, liftedMs: number, stall: Stall): boolean {
  if (stall.open) return isBlocking(fault, stall) && liftedMs > stall.endMs - promptMs;
  // TCP doubles the time between retries, so a blocked client may need as long again as the fault has lasted.
  const longestReturnMs = isBlocking(fault, stall) ? liftedMs - fault.atMs + longWaitMs : promptMs;
  return liftedMs <= stall.endMs + 100 && stall.endMs - liftedMs <= longestReturnMs;
}

function remedyFor({ node, effects: { disk, link } = {} }: TimelineEvent, stall: Stall): Claim['remedy'] {
  if (node !== stall.holder) return undefined;
  const isTimed = Number(stall.settings['drbd.disk-timeout']) > 0;
  if (disk === 'hangs' && !isTimed) return stall.replication.remedies.hangingDisk;
  const isCutOff = link === 'unplugged' || link === 'down';
  return isCutOff ? stall.manager.remedies.lostClients : undefined;
}

/**
 * The approximate maximum of sequential disk requests per write: data, journal, DRBD metadata and their
 * flushes, for two clients.
 */
const maxRequests = 15;

/**
 * lab has slowed down a disk that every write needs, and its latency accounts for the stall, or the stall
 * ends with it.
 */
export function slowDisk(stall: Stall): Claim[] {
  const { startMs: fromMs, endMs: toMs } = stall;
  const fault = before(
    stall,
    fromMs + 1000,
    ({ kind, effects }) => kind === 'fault-injected' && effects?.disk === 'slow',
  );
  if (fault?.node === undefined) return [];
  const { node: server, atMs, subject, effects } = fault;
  const liftedMs = nextMs(stall, atMs, { kind: 'fault-lifted', node: server, subject });
  // Requests that time out never end a stall, so it then lasts exactly as long as the fault.
  const lastsAsLong =
    fromMs - atMs < 2 * longWaitMs &&
    Math.abs(toMs - liftedMs) < promptMs &&
    during(stall, managerActivity).length === 0;
  if (!lastsAsLong && toMs - fromMs > maxRequests * (effects?.diskLatencyMs ?? 0)) return [];
  const state = serverAt(stall, server, toMs);
  const isUsed =
    state === undefined || server === stall.holder || Object.values(state.replicas).some(isInSync);
  if (!isUsed || liftedMs < toMs - longWaitMs) return [];
  const because = `each write needs several requests to the slow disk of ${server}`;
  return [
    {
      fromMs,
      toMs,
      strength: 'differs',
      phase: 'write',
      because,
      server,
      isRoutine: toMs - fromMs < longWaitMs,
    },
  ];
}
