import { clientTimers, retriesBy, retryKinds } from '../../results/client-timers.ts';
import type { Window } from '../../results/record.ts';
import type { TimelineEvent } from '../../results/timeline.ts';

const segmentKinds = new Set([...retryKinds, 'connection-refused', 'connection-accepted']);
/** Segments that follow each other within this time have the same cause. */
const sameCauseMs = 100;

/**
 * Sets a phase's `governedBy` to the timer that actually ended an NFS client's wait; the stack only lists the candidates.
 * The timer is inferred from the TCP segments of the client that waited longest. If there are none, the phase is unchanged.
 */
export function withDecidingTimer<W extends Pick<Window, 'stalls' | 'worst' | 'phases'>>(
  window: W,
  events: readonly TimelineEvent[],
  mountTimeo = 600,
): W {
  const stall = window.stalls.find(({ client }) => client === window.worst);
  if (stall === undefined) return window;
  const phases = window.phases.map((phase) => {
    const { endMs, timer } = phase;
    // `timer` is the predicted trigger of the client's retry: its timeo, or a TCP reset caused by portblock. The traffic may show another cause.
    if (endMs === null || (timer !== 'timeo' && timer !== 'reset')) return phase;
    const clientEvents = events.filter(
      ({ subject, atMs }) => subject === stall.client && atMs >= stall.startMs && atMs <= endMs,
    );
    const refusals = clientEvents.filter(({ kind }) => kind === 'connection-refused');
    const segments = [...retriesBy(stall.client, clientEvents), ...refusals].sort((a, b) => a.atMs - b.atMs);
    const lastBurstStart = segments.findLastIndex(
      ({ atMs }, i) => atMs - (segments[i - 1]?.atMs ?? -Infinity) > sameCauseMs,
    );
    const cause = segments[lastBurstStart];
    // If the client sent nothing during this phase, no retry ended it, so the phase stays as it is.
    if (cause === undefined || cause.atMs < (phase.startMs ?? Infinity)) return phase;
    const timeo = timer === 'timeo' ? String(mountTimeo) : undefined;
    const before = clientEvents.findLast(({ kind, atMs }) => atMs < cause.atMs && segmentKinds.has(kind));
    // timeo is in tenths of a second. Require only 90 % of it, because the timer may have started just before the stall.
    const hasTimeoPassed = cause.atMs - stall.startMs > 90 * mountTimeo;
    const governedBy = timerOf(cause, before, timeo, hasTimeoPassed);
    // Set `timer` to the generic 'retry', so that later code does not rely on the prediction. The observed timer is in `governedBy`.
    return governedBy === undefined ? phase : { ...phase, governedBy, timer: 'retry' as const };
  });
  return { ...window, phases };
}

/** @param timeo undefined if the client is expected to reconnect when portblock prompts it, instead of waiting for timeo */
function timerOf(
  cause: TimelineEvent,
  before: TimelineEvent | undefined,
  timeo: string | undefined,
  hasTimeoPassed: boolean,
): string | undefined {
  // Whether portblock would help a client that is closing its connection has not been tested.
  if (cause.kind === 'connection-closed') return clientTimers.backOff;
  if (cause.kind === 'retransmission')
    return timeo === undefined ? clientTimers.despitePortblock : clientTimers.retransmission;
  if (cause.kind === 'connection-attempt') {
    if (before?.kind === 'connection-refused') return clientTimers.refused;
    if (before?.kind === 'connection-attempt') return clientTimers.connecting;
    return before === undefined || timeo === undefined || !hasTimeoPassed
      ? undefined
      : clientTimers.reconnectedAfterTimeo(timeo);
  }
  // Otherwise the client had waited silently for timeo. It then repeated its request, or sent a TCP keep-alive. lab does not record
  // keep-alives, only the server's RST in reply (`connection-refused`).
  return timeo === undefined || !hasTimeoPassed ? undefined : clientTimers.resentAfterTimeo(timeo);
}
