import type { Step } from '../../results/cluster/cluster-facts.ts';
import { isClientPhase } from '../../results/phases.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Claim } from '../claim.ts';
import { failedWritesIn, isServerError, lastFailedAttemptMs } from '../evidence/attempts.ts';
import {
  before,
  between,
  lastMs,
  longWaitMs,
  nextMs,
  repairOrCommand,
  type Pattern,
} from '../evidence/events.ts';
import { progress } from '../evidence/progress.ts';
import { clockErrorMs, during, type Stall } from '../evidence/stall.ts';
import { lengthOf, type Span } from '../evidence/states.ts';
import { describedTakeovers, endsStep, takeoversIn } from '../evidence/takeovers.ts';
import { timerThatEnded } from './client-timer.ts';
import { staleArp } from './stale-arp.ts';
import { followTakeover } from './takeover-steps.ts';
import { effectiveTimeoOf, graceRetrySeconds } from '../../software/nfs/timers.ts';
import { replicaShows } from '../../software/replications.ts';

/** The service is back, but the client has yet to retry, or waits for the grace period of NFSv4. */
export function clientWaits(stall: Stall): Claim[] {
  if (stall.open) return [];
  const [reconnect = { name: 'reconnect', ends: [] }, ...later] = clientStepsOf(stall);
  const accepted = during(stall, { kind: 'connection-accepted', subject: stall.client }).at(-1);
  const connectedMs = later.length > 0 && accepted !== undefined ? accepted.atMs : stall.endMs;
  const back = serviceBack(stall, connectedMs);
  if (back === undefined || isBeyondRetries(back, connectedMs, stall)) return [];
  const hasMetGrace = during(stall, { kind: 'grace-ended' }).some(({ atMs }) => atMs > back.atMs);
  // If nobody saw the client connect, its retry cannot be told from its wait for the grace period.
  if (later.length > 0 && accepted === undefined && hasMetGrace) {
    const includes = [...back.unobserved, reconnect.name];
    return graceClaims(later, back.atMs, stall).map((claim, n) =>
      n > 0 ? claim : { ...claim, step: { ...claim.step, includes } },
    );
  }
  const waited = { fromMs: back.atMs, toMs: Math.max(back.atMs, connectedMs) };
  const first = retryClaims(reconnect, waited, back, stall);
  return connectedMs < stall.endMs ? [...first, ...graceClaims(later, waited.toMs, stall)] : first;
}

/**
 * In a real cluster, lab sees no packets that would show the client's retries. So it only books a wait that
 * follows a takeover, and that a client's timers can account for: TCP doubles the time between its retries,
 * and NFS waits for `timeo`.
 */
function isBeyondRetries({ atMs, isAfterTakeover }: ServiceBack, connectedMs: number, stall: Stall): boolean {
  if (stall.kind === 'built') return false;
  if (!isAfterTakeover) return true;
  const timeoMs = stall.service?.protocol === 'nfs-append' ? 100 * effectiveTimeoOf(stall.settings) : 0;
  return connectedMs - stall.startMs > Math.max(2 * (atMs - stall.startMs), timeoMs) + longWaitMs;
}

/** The clients' steps are the same in every takeover, except for the server that ends them. */
function clientStepsOf(stall: Stall): Step[] {
  const server = before(stall, stall.endMs + clockErrorMs, {
    kind: ['service-holder', 'connection-accepted'],
  })?.node;
  const all = describedTakeovers(stall).filter(({ steps }) => steps.some(({ name }) => name === 'reconnect'));
  const { steps = [] } = all.find(({ to }) => to === server) ?? all[0] ?? {};
  return steps.filter(({ name }) => isClientPhase(name));
}

interface ServiceBack {
  atMs: number;
  /** False if the service came back on the server that had it before, or without the steps of a takeover. */
  isAfterTakeover: boolean;
  /** The last steps of the takeover, if their end was not observed. */
  unobserved: string[];
}

const recoverySigns: Pattern[] = [
  progress,
  repairOrCommand,
  { kind: ['replication-lost', 'fence-confirmed'] },
  (event) => replicaShows(event, 'writes-resumed'),
];

/** Returns since when the service would have answered the client; undefined if nothing shows that. */
function serviceBack(stall: Stall, connectedMs: number): ServiceBack | undefined {
  const lastErrorMs = failedWritesIn(stall).findLast(({ error }) => isServerError(error))?.toMs ?? -Infinity;
  const failedMs = lastFailedAttemptMs(stall, connectedMs - longWaitMs);
  // A client that retries at once may still meet an old connection or a closed port.
  const isPlausible = (atMs: number): boolean =>
    atMs >= stall.startMs && Math.max(failedMs, lastErrorMs) <= atMs + longWaitMs;

  const afterTakeover = backAfterTakeover(stall);
  if (afterTakeover !== undefined && isPlausible(afterTakeover.atMs)) return afterTakeover;
  const atMs = [
    lastMs(stall, connectedMs, ...recoverySigns),
    // A resync and its handlers rarely hold writes up, so they only count if nothing else does.
    lastMs(stall, connectedMs, { kind: 'resync-finished' }, { shows: 'handler-ended' }),
    reachableAgainMs(stall, connectedMs),
  ].find(isPlausible);
  return atMs === undefined ? undefined : { atMs, isAfterTakeover: false, unobserved: [] };
}

/** Returns the end of the last takeover in the stall, if it is known. */
function backAfterTakeover(stall: Stall): ServiceBack | undefined {
  const takeover = takeoversIn(stall).at(-1);
  if (takeover === undefined) return undefined;
  const { claims, doneMs, unobserved } = followTakeover(takeover, stall);
  const isComplete = unobserved.length === 0 || stall.endMs - doneMs <= longWaitMs;
  // If only the client's return shows that the last step has ended, and that comes too late for the step, its
  // end is not known.
  const last = claims.at(-1);
  const isEndKnown =
    last?.event?.kind !== 'connection-accepted' || last.fromMs <= (claims.at(-2)?.toMs ?? takeover.fromMs);
  return isComplete && isEndKnown ? { atMs: doneMs, isAfterTakeover: true, unobserved } : undefined;
}

/**
 * Returns when the client learned the right MAC address, or when it reset an attempt that the server had
 * answered and then backed off; -Infinity if it did neither.
 */
function reachableAgainMs(stall: Stall, connectedMs: number): number {
  const resetMs = lastMs(stall, connectedMs - longWaitMs, { kind: 'connection-reset', node: stall.client });
  const hasBackedOff =
    nextMs(stall, resetMs, { kind: 'connection-attempt', node: stall.client }) > connectedMs - replyMs;
  return Math.max(...staleArp(stall).map(({ toMs }) => toMs), hasBackedOff ? resetMs : -Infinity);
}

function retryClaims(step: Step, span: Span, back: ServiceBack, stall: Stall): Claim[] {
  const claim = { strength: 'step', isRoutine: true } as const;
  const lastSentMs = lastSegmentMs(step, span, stall);
  const retried = { fromMs: span.fromMs, toMs: lastSentMs };
  const { setting, ...timer } = timerThatEnded(step, retried, back.isAfterTakeover, stall);
  const reconnect = {
    ...claim,
    ...retried,
    phase: 'reconnect',
    setting,
    step: { ...timer, includes: back.unobserved },
  };
  const rest = { ...claim, fromMs: lastSentMs, toMs: span.toMs, phase: 'resume' };
  if (lengthOf(rest) === 0) return [reconnect];
  const claims = lengthOf(retried) > 0 ? [reconnect] : [];
  return lengthOf(rest) < longWaitMs ? [...claims, rest] : claims;
}

/** A write is acknowledged within this time after the retry that carries it. */
const replyMs = 500;

/** A client that keeps its connection has only waited for its own timer until it last sent something. */
function lastSegmentMs({ timer }: Step, { fromMs, toMs }: Span, stall: Stall): number {
  const segment: Pattern = { source: ['fabric', 'capture'], subject: stall.client };
  const isWatched = before(stall, Infinity, segment) !== undefined;
  if (timer === undefined || !isWatched) return toMs;
  const segments = between(stall, fromMs - clockErrorMs, toMs + clockErrorMs, segment);
  const last = segments.at(-1);
  if (last === undefined) return fromMs;
  const toleranceMs = segments.some(({ kind }) => kind === 'connection-accepted') ? longWaitMs : replyMs;
  return toMs - last.atMs <= toleranceMs ? toMs : Math.max(fromMs, last.atMs);
}

function graceClaims(steps: readonly Step[], connectedMs: number, stall: Stall): Claim[] {
  const claims: Claim[] = [];
  let fromMs = connectedMs;
  for (const step of steps) {
    const end = during(stall, (event: TimelineEvent) => endsStep(step, event, stall.client)).find(
      ({ atMs }) => atMs >= fromMs,
    );
    const isLast = step === steps.at(-1);
    const toMs = isLast ? stall.endMs : (end?.atMs ?? fromMs);
    const { name, governedBy, setting, shorten } = step;
    const hasWaited = lastMs(stall, stall.endMs, { kind: 'grace-ended' }) >= connectedMs;
    const details = { ...(setting !== undefined && { setting }), ...(shorten && { shorten }) };
    if (!isLast || toMs - fromMs <= (hasWaited ? 1000 * graceRetrySeconds : 0) + longWaitMs)
      claims.push({
        fromMs,
        toMs,
        strength: 'step',
        phase: name,
        event: end,
        isRoutine: true,
        ...(hasWaited && { setting: governedBy, step: details }),
      });
    fromMs = toMs;
  }
  return claims;
}
