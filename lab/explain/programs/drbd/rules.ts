import { inSeconds } from '../../../results/figures.ts';
import type { TimelineEvent } from '../../../results/events/timeline.ts';
import type { Claim } from '../../claim.ts';
import { before, between, lastMs, longWaitMs, matches, nextMs } from '../../evidence/events.ts';
import { wasAwaited, wasRepairedDuring } from '../../evidence/progress.ts';
import { around, quotesOf } from '../../evidence/quotes.ts';
import type { Run } from '../../evidence/run.ts';
import { assignment, citeLines, settingOf } from '../../evidence/settings.ts';
import { atStart, clockErrorMs, during, type Stall } from '../../evidence/stall.ts';
import { nextDownMs, serverAt } from '../../evidence/states.ts';
import {
  drbdDefaults,
  drbdTimerOf,
  requestTimeoutMsOf,
  silenceMsOf,
  slowPeerMsOf,
  type DrbdTimer,
} from '../../../software/drbd/timers.ts';
import { volumeIn } from '../../../software/drbd/log.ts';
import { smallerKoCount } from '../../../software/drbd/advice.ts';

const cite = (run: Run, name: DrbdTimer): string =>
  settingOf(run, [`drbd.${name}`], String(drbdDefaults[name])) ?? `${name} of DRBD`;

/** Returns why a primary dropped its peer: the peer did not complete a write, or did not answer a ping. */
export function whyPeerWasDropped(
  { node = '', subject = '', atMs, drbd }: TimelineEvent,
  run: Run,
): 'slow' | 'silent' | undefined {
  const replica = serverAt(run, node, atMs)?.replicas[subject];
  if (replica?.connected !== true || !replica.primary) return undefined;
  // If DRBD cannot even send, it reports a network failure one `timeout` after its last warning.
  const hasWarned =
    atMs - lastMs(run, atMs, { shows: 'request-timed-out', node }) < requestTimeoutMsOf(run.settings) + 1000;
  if (drbd?.['connection'] === 'Timeout' || hasWarned) return 'slow';
  return between(run, atMs - 1000, atMs + 1000, { kind: 'replication-silent', node }).length > 0
    ? 'silent'
    : undefined;
}

/** The primary acknowledges no write until its peer has it, or until it gives up on that peer. */
export function waitsForReplica(stall: Stall): Claim[] {
  return between(stall, stall.startMs, stall.endMs + clockErrorMs, {
    kind: 'replication-lost',
    node: stall.holder,
  }).flatMap((event): Claim[] => {
    const { node: server = '', subject, atMs: toMs } = event;
    const why = whyPeerWasDropped(event, stall);
    if (why === undefined) return [];
    const connectedMs = lastMs(stall, toMs, { kind: 'replication-lost', node: server, subject });
    const claim = {
      toMs,
      strength: 'seen',
      server,
      event,
      quotes: quotesOf(stall, around(toMs, 100, 100), { server }),
    } as const;
    if (why === 'silent') {
      const limitMs = silenceMsOf(stall.settings) + 1000;
      const because = `DRBD on ${server} waits for its peer, which is silent`;
      return [
        {
          ...claim,
          fromMs: Math.max(connectedMs, toMs - limitMs),
          phase: 'outage',
          because,
          setting: cite(stall, 'ping-int'),
          isRoutine: true,
        },
      ];
    }
    const limitMs = slowPeerMsOf(stall.settings) + 1000;
    const because = `DRBD on ${server} waits for its peer, which does not complete a write`;
    const set =
      drbdTimerOf(stall.settings, 'ko-count') > 2 ? assignment(stall, 'drbd.ko-count', '2') : undefined;
    const remedy = set && { ...smallerKoCount, set };
    const setting = `${cite(stall, 'ko-count')} × ${cite(stall, 'timeout')}`;
    return [
      { ...claim, fromMs: Math.max(connectedMs, toMs - limitMs), phase: 'replica', because, setting, remedy },
    ];
  });
}

/** DRBD reports that it has suspended all writes. */
export function suspendedWrites(stall: Stall): Claim[] {
  const isSuspension = ({ drbd }: TimelineEvent): boolean => (drbd?.['suspended'] ?? 'no') !== 'no';
  return between(stall, stall.startMs - 1000, stall.endMs, isSuspension).flatMap((event) => {
    const { node: server = '', subject, atMs: fromMs, drbd = {} } = event;
    // Another server may take over from one that has no quorum.
    if (server !== stall.holder || drbd['suspended'] === 'quorum') return [];
    const resumes = (each: TimelineEvent): boolean =>
      matches(each, { node: server, subject }) && each.drbd?.['suspended'] === 'no';
    const toMs = Math.min(nextMs(stall, fromMs, resumes), nextDownMs(stall, server, fromMs));
    const reason = drbd['suspended'] ?? '';
    const claim = {
      fromMs,
      toMs,
      strength: 'stated',
      server,
      quotes: quotesOf(stall, { fromMs: fromMs + 1, toMs }, { server, about: ['drbd-fencing'] }),
    } as const;
    if (!reason.includes('fencing'))
      return {
        ...claim,
        because: `DRBD on ${server} suspends writes (${reason})`,
        setting: settingOf(stall, ['drbd.on-no-data-accessible']),
      };
    const because = `DRBD on ${server} suspends writes until its fence-peer handler returns`;
    const setting = settingOf(stall, ['drbd.fencing']) ?? 'fencing resource-and-stonith';
    return { ...claim, phase: 'fence', because, setting, isRoutine: toMs - fromMs < slowHandlerMs };
  });
}

/** crm-fence-peer.sh needs a few seconds if it has to wait for Pacemaker. */
export const slowHandlerMs = 10_000;

/**
 * Returns when a handler of DRBD ended; Infinity if it never did. Its start and its end may be logged with
 * the same time.
 */
export function handlerEndMs(called: TimelineEvent, run: Run): number {
  const { node = '', resource, atMs } = called;
  const isEnd = (each: TimelineEvent): boolean =>
    matches(each, { shows: 'handler-ended', node, resource }) && volumeIn(each) === volumeIn(called);
  const endedMs = nextMs(run, atMs - 1, isEnd);
  return endedMs <= nextDownMs(run, node, atMs) ? endedMs : Infinity;
}

/** DRBD waits for a slow handler, and the service resumes as soon as the handler has returned. */
export function slowHandler(stall: Stall): Claim[] {
  return between(stall, stall.startMs - longWaitMs, stall.endMs, { shows: 'handler-called' }).flatMap(
    (event) => {
      const { node: server = '', resource = '', atMs: fromMs } = event;
      const toMs = handlerEndMs(event, stall);
      const isForeign =
        stall.service !== undefined &&
        stall.service.subjects.length > 0 &&
        !stall.service.subjects.includes(volumeIn(event) ?? '');
      if (
        isForeign ||
        toMs - fromMs < slowHandlerMs ||
        toMs > stall.endMs + clockErrorMs ||
        !wasAwaited(stall, Math.min(toMs, stall.endMs))
      )
        return [];
      if (wasRepairedDuring(stall, { fromMs, toMs })) return [];
      const because = `DRBD on ${server} runs its handler ${resource}, which takes ${inSeconds(toMs - fromMs)}`;
      const quotes = quotesOf(stall, { fromMs, toMs: toMs - 1000 }, { server, resource });
      return {
        fromMs,
        toMs,
        strength: 'seen',
        because,
        server,
        resource,
        event,
        quotes,
        setting: citeLines(stall, resource, server),
      };
    },
  );
}

/**
 * DRBD holds writes back while it compares its bitmaps at the start of a resync, and they then share the link
 * with the resync.
 */
export function resyncSlowsWrites(stall: Stall): Claim[] {
  const [begun] = atStart(stall, { kind: ['replication-connected', 'resync-started'] });
  const last = before(stall, stall.endMs, { kind: ['resync-started', 'resync-finished'] });
  if (begun === undefined || last === undefined || last.atMs < begun.atMs) return [];
  const toMs = last.kind === 'resync-finished' && stall.endMs - last.atMs > 1000 ? last.atMs : stall.endMs;
  const hasMoved = during(stall, { kind: ['demoted', 'address-removed'] }).length > 0;
  return hasMoved || stall.open
    ? []
    : [{ fromMs: stall.startMs, toMs, strength: 'step', phase: 'resync', isRoutine: true }];
}
