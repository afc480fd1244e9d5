import { retryKinds } from '../../results/clients/client-timers.ts';
import type { Step } from '../../results/cluster/cluster-facts.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { StepDetails } from '../claim.ts';
import { failedWritesIn, isServerError, retriesIn } from '../evidence/attempts.ts';
import { before } from '../evidence/events.ts';
import { clockErrorMs, during, type Stall } from '../evidence/stall.ts';
import { lengthOf, type Span } from '../evidence/states.ts';
import { clientTimers, effectiveTimeoOf, refusedSeconds } from '../../software/nfs/timers.ts';

/** What ended the wait of a client. `setting` describes it. */
export interface EndingTimer extends Pick<StepDetails, 'timer' | 'shorten'> {
  setting?: string | undefined;
}

/** Segments that follow each other within this time have the same cause. */
const sameCauseMs = 100;
/** A wait that is shorter than this is no sign of a timeout. */
const shortestTimeoutMs = 500;

/**
 * Returns the timer that made a client retry. This is the only place that decides that. The client's TCP
 * segments show it; if they do not, the stack's expectation for a takeover applies, unless the segments
 * contradict it.
 */
export function timerThatEnded(step: Step, wait: Span, isAfterTakeover: boolean, stall: Stall): EndingTimer {
  const lastWrite = failedWritesIn(stall).findLast(({ toMs }) => toMs > wait.fromMs - 1000);
  if (lastWrite !== undefined && isServerError(lastWrite.error)) return {};
  const seen = timerInSegments(isAfterTakeover ? step.timer : step.timer && 'retry', wait, stall);
  if (seen !== undefined) return { setting: seen, ...(step.timer && { timer: 'retry' }) };
  const isWatched =
    before(stall, Infinity, { source: ['fabric', 'capture'], subject: stall.client }) !== undefined;
  const isContradicted =
    step.timer === 'timeo' ? isWatched : step.timer === undefined && lengthOf(wait) < shortestTimeoutMs;
  const { governedBy, timer, shorten } = step;
  if (!isAfterTakeover || isContradicted) return { ...(timer && { timer }) };
  return { setting: governedBy, ...(timer && { timer }), ...(shorten && { shorten }) };
}

function timerInSegments(expected: Step['timer'], wait: Span, stall: Stall): string | undefined {
  const cause = lastBurstStart(wait, stall);
  if (cause === undefined) return undefined;
  const previous = before(
    stall,
    cause.atMs,
    ({ subject, kind }) => subject === stall.client && isExchange(kind),
  );
  const isAfterRefusal = previous?.kind === 'connection-refused' && cause.kind === 'connection-attempt';
  if (isAfterRefusal && Math.abs(cause.atMs - previous.atMs - 1000 * refusedSeconds) < clockErrorMs)
    return clientTimers.refused;
  if (expected === undefined) return undefined;
  if (cause.kind === 'connection-closed') return clientTimers.backOff;
  if (cause.kind === 'retransmission') return backOffWords[expected];
  if (cause.kind === 'connection-attempt' && previous?.kind === 'connection-attempt')
    return clientTimers.connecting;
  return expected === 'reset' ? undefined : expiredTimeo(cause, stall);
}

const backOffWords = {
  retry: clientTimers.backOff,
  timeo: clientTimers.retransmission,
  reset: clientTimers.despitePortblock,
};

const isExchange = (kind: string): boolean =>
  retryKinds.has(kind) || kind === 'connection-refused' || kind === 'connection-accepted';

/**
 * Returns the segment that began the client's last exchange. lab does not record a keep-alive, only the
 * server's RST in reply.
 */
function lastBurstStart({ fromMs, toMs }: Span, stall: Stall): TimelineEvent | undefined {
  const refusals = during(stall, { kind: 'connection-refused', subject: stall.client });
  const segments = [...retriesIn(stall), ...refusals].sort((a, b) => a.atMs - b.atMs);
  const sent = segments.filter(({ atMs }) => atMs <= toMs);
  const first = sent.findLast(({ atMs }, n) => atMs - (sent[n - 1]?.atMs ?? -Infinity) > sameCauseMs);
  return first !== undefined && first.atMs >= fromMs ? first : undefined;
}

/**
 * An NFS client whose request has arrived waits silently for `timeo`. That timer may have started just before
 * the stall.
 */
function expiredTimeo(cause: TimelineEvent, stall: Stall): string | undefined {
  const timeo = effectiveTimeoOf(stall.settings);
  const hasExpired = cause.atMs - stall.startMs > 0.9 * 100 * timeo;
  if (stall.service?.protocol !== 'nfs-append' || !hasExpired) return undefined;
  return cause.kind === 'connection-attempt'
    ? clientTimers.reconnectedAfterTimeo(String(timeo))
    : clientTimers.resentAfterTimeo(String(timeo));
}
