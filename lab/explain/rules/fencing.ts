import { inSeconds } from '../../results/figures.ts';
import { reasonOf } from '../../software/log-lines.ts';
import { fencingsInReturn } from '../../results/events/mutual-fencing.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import type { Claim } from '../claim.ts';
import { after, before, between, lastMs, longWaitMs, nextMs, promotion } from '../evidence/events.ts';
import { quotesOf } from '../evidence/quotes.ts';
import { joinNotes, msOf, settingNames, settingOf, settingsOf } from '../evidence/settings.ts';
import { during, type Stall } from '../evidence/stall.ts';
import { lengthOf, servingAt, type Span } from '../evidence/states.ts';
import { fenceTimeoutSeconds } from '../../software/pacemaker/timers.ts';
import { namesFenceDevice } from '../../software/pacemaker/log.ts';
import type { Advice } from '../../results/advice.ts';

/** Returns when Pacemaker decided on the fencing that ends with this event. */
function decidedMs({ subject, atMs }: TimelineEvent, stall: Stall): number {
  // A server that returns is only spared if its fencing has failed.
  const hasFailed = before(stall, atMs - 1000, { kind: 'fence-failed', subject }) !== undefined;
  const previousMs = lastMs(stall, atMs - 1000, {
    kind: hasFailed ? ['fence-confirmed', 'peer-active'] : 'fence-confirmed',
    subject,
  });
  return between(stall, previousMs, atMs, { shows: 'to-be-fenced', server: subject })[0]?.atMs ?? atMs;
}

/** Fencing fails. Nothing takes over until the lost server is fenced, or is back. */
export function failedFencing(stall: Stall): Claim[] {
  const failures = during(stall, { kind: 'fence-failed' });
  return failures.flatMap((failure) => {
    const { node, subject: server = '', atMs } = failure;
    const fromMs = decidedMs(failure, stall);
    const isRepeated = failures.some(
      (each) => each.subject === server && each.atMs < atMs && each.atMs >= fromMs,
    );
    if (isRepeated || servingAt(stall, atMs).some((name) => name !== server)) return [];
    const lastFailureMs = failures.findLast(({ subject }) => subject === server)?.atMs ?? atMs;
    const toMs = Math.min(
      nextMs(stall, atMs, { kind: 'fence-confirmed', subject: server }, promotion),
      nextMs(stall, lastFailureMs, { kind: 'peer-active', subject: server }),
    );
    const isTimeout =
      between(stall, atMs, toMs, { kind: 'fence-failed', subject: server, timedOut: true }).length > 0;
    const gaveUp = between(stall, atMs, toMs, { shows: 'fencing-given-up' }).map(reasonOf);
    const quotes = quotesOf(
      stall,
      { fromMs: fromMs + 1, toMs: atMs + 100 },
      { server: node, about: ['fencing'] },
    );
    const lostMs = lastMs(stall, fromMs, { kind: 'peer-dead', subject: server });
    return {
      fromMs: fromMs - lostMs < longWaitMs ? lostMs : fromMs,
      toMs,
      strength: 'stated',
      phase: 'fence-failed',
      because: `fencing of ${server} ${isTimeout ? 'times out' : 'fails'}`,
      reason: gaveUp[0]?.text,
      server,
      event: failure,
      quotes,
      setting: isTimeout ? timeLimitsOf(server, atMs, stall) : undefined,
      remedy: isTimeout ? undefined : secondLevel(server, { fromMs, toMs: atMs }, stall),
    };
  });
}

/** A delay counts towards the time limit, so both decide whether fencing times out. */
function timeLimitsOf(server: string, atMs: number, stall: Stall): string | undefined {
  const limits = ['reboot', 'off'].flatMap((action) => settingNames(stall, `*.pcmk_${action}_timeout`));
  return joinNotes(
    settingOf(stall, [...limits, 'property.stonith-timeout'], `${fenceTimeoutSeconds}s`),
    delaysOf(server, atMs, stall),
  );
}

function delaysOf(server: string, atMs: number, stall: Stall): string | undefined {
  const device = before(stall, atMs, { shows: 'fence-delayed', server: [server, undefined] })?.resource;
  const delays = [`${device}.pcmk_delay_base`, `${device}.pcmk_delay_max`, 'property.priority-fencing-delay'];
  const isSlow = Number(stall.settings['fence.actSeconds']) > 0;
  return settingsOf(stall, [
    ...(device === undefined ? [] : delays),
    ...(isSlow ? ['fence.actSeconds'] : []),
  ]);
}

/** The advice depends on whether a device was tried. */
function secondLevel(server: string, { fromMs, toMs }: Span, stall: Stall): Advice | undefined {
  const wasTried = between(stall, fromMs, toMs, { shows: 'fence-refused' }).some(namesFenceDevice);
  return stall.manager.remedies.failedFencing?.(server, wasTried);
}

/** Both requests have reached their devices before either server is off. Nothing runs until one is back. */
export function mutualFencing(stall: Stall): Claim[] {
  return fencingsInReturn(stall.events)
    .filter(({ atMs }) => atMs > stall.startMs - longWaitMs && atMs < stall.endMs)
    .map((event) => ({
      fromMs: event.atMs,
      toMs: nextMs(stall, event.atMs + longWaitMs, promotion, {
        kind: ['resource-starting', 'takeover-begun'],
      }),
      strength: 'stated',
      because: `${listOf(event)} fence each other`,
      event,
      setting: settingsOf(stall, ['fence.bootSeconds']),
    }));
}

const listOf = ({ node, subject }: TimelineEvent): string => [node, subject].sort().join(' and ');

/** A fence device, or a delay before it, usually needs no more than this. */
const usualFencingMs = 30_000;

/** Pacemaker starts nothing until the fencing has succeeded. */
export function slowFencing(stall: Stall): Claim[] {
  return during(stall, { kind: 'fence-confirmed' }).flatMap((confirmed) => {
    const { node, subject: server = '', atMs: toMs } = confirmed;
    const fromMs = decidedMs(confirmed, stall);
    const isAwaited =
      (after(stall, toMs, promotion, { kind: 'resource-starting' })?.atMs ?? Infinity) <
      toMs + 2 * longWaitMs;
    if (toMs - fromMs < longWaitMs || !isAwaited) return [];
    const sbd = sbdTimerOf(server, { fromMs, toMs }, stall);
    const fenced = between(stall, fromMs, toMs, { kind: 'fenced', subject: server }).at(-1);
    // The steps of a real cluster do not name the timer of SBD, so this claim replaces the whole step.
    const isStep = stall.kind !== 'built' && sbd !== undefined;
    const lostMs = lastMs(stall, fromMs, { kind: 'peer-dead', subject: server });
    return {
      fromMs: isStep && fromMs - lostMs < longWaitMs ? lostMs : fromMs,
      toMs,
      strength: 'seen',
      phase: isStep ? 'fence' : undefined,
      because: `fencing of ${server} takes ${inSeconds(toMs - fromMs)}`,
      server,
      event: fenced ?? confirmed,
      quotes: quotesOf(stall, { fromMs: fromMs + 1, toMs }, { server: node, about: ['fencer'] }),
      setting: joinNotes(fenced === undefined ? sbd : undefined, delaysOf(server, toMs, stall)),
      isRoutine: toMs - fromMs < usualFencingMs,
    };
  });
}

/** A real cluster may have another fence device besides SBD, so `msgwait` only counts if the wait fits it. */
function sbdTimerOf(server: string, span: Span, stall: Stall): string | undefined {
  if (stall.kind === 'built') return settingOf(stall, ['sbd.msgwait', 'property.stonith-watchdog-timeout']);
  const [watchdog] = between(stall, span.fromMs, span.toMs, { shows: 'watchdog-awaited', server });
  if (watchdog !== undefined) return `stonith-watchdog-timeout=${watchdog.value}`;
  return lengthOf(span) >= msOf(stall.settings['sbd.msgwait'])
    ? settingOf(stall, ['sbd.msgwait'])
    : undefined;
}
