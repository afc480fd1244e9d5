import { isAgentLine, reasonsIn, type Quote } from '../../software/log-lines.ts';
import { wordings } from '../../software/programs.ts';
import { isFromManager, reportsTrouble } from '../../software/trouble.ts';
import { gapsOf } from '../../results/clients/stalls-outside-windows.ts';
import type { TimelineEvent } from '../../results/events/timeline.ts';
import { actionsOf } from './actions.ts';
import { between, lastTriggerMs, longWaitMs } from './events.ts';
import { quotableLines } from './quotes.ts';
import { isAboutLostPeer, wasLoggedWhenHealthy } from './routine.ts';
import type { Stall } from './stall.ts';
import type { Span } from './states.ts';
import type { Run } from './run.ts';

/** A time in which the service failed, and lab does not know why. */
export interface Mystery extends Span {
  /** The server that should have served. */
  server?: string | undefined;
  /** What has failed, e.g. a resource or the path of a script. */
  names?: readonly string[];
}

const maxQuotes = 4;

/**
 * Returns the problems that the servers have logged, and that may explain a failure, the likeliest first. They
 * may be from long before it. A problem that the healthy cluster had too only counts if it names what has failed.
 */
export function tellingLines(stall: Stall, { fromMs, toMs, server, names = [] }: Mystery): Quote[] {
  const namesFailure = ({ text }: Pick<TimelineEvent, 'text'>): boolean =>
    text.split(/[^\w./-]+/).some((word) => names.includes(word));
  const beganMs = Math.min(fromMs, stall.startMs) - longWaitMs;
  const earlierStalls = stallsBefore(stall);
  // A problem is over if the service came back afterwards, or if the stop or promotion that met it succeeded.
  const done = actionsOf(stall).filter(
    ({ end, hasFailed, operation }) => end !== undefined && !hasFailed && operation !== 'start',
  );
  const isOver = ({ atMs }: TimelineEvent): boolean =>
    [...earlierStalls, ...done].some((each) => atMs >= each.fromMs && atMs <= each.toMs);
  const lines = newTroubles(stall, { fromMs: 0, toMs }, namesFailure).filter((line) => !isOver(line));
  const own = lines.filter(({ node }) => server === undefined || node === server);
  // A cluster manager mostly repeats what others have said.
  const original = own.filter((line) => !isFromManager(line));
  const ranks = [
    original.filter(namesFailure),
    original.filter(({ atMs }) => atMs >= beganMs),
    flawsFromTheStart(stall).filter((line) => line.node === server && namesFailure(line)),
    original,
    lines.filter(({ atMs }) => atMs >= beganMs),
  ];
  const quotes = ranks.flatMap((each) => reasonsIn(each, maxQuotes));
  return quotes
    .filter((quote, n) => quotes.findIndex(({ text }) => text === quote.text) === n)
    .slice(0, maxQuotes);
}

/**
 * Returns the problems that neither the healthy cluster nor an ordinary takeover has.
 * @param counts keeps a line although the healthy cluster had it too
 */
export function newTroubles(
  run: Run,
  span: Span,
  counts = (_line: TimelineEvent): boolean => false,
): TimelineEvent[] {
  return quotableLines(run, span)
    .filter((line) => reportsTrouble(line) && !isAboutLostPeer(line) && !isFromNormalProbe(line, run))
    .filter((line) => counts(line) || !wasLoggedWhenHealthy(line, run));
}

/** An agent also complains when a probe finds its resource stopped, which is normal. */
function isFromNormalProbe({ text, node, atMs }: TimelineEvent, stall: Run): boolean {
  if (!stall.manager.probesResources || !isAgentLine(text)) return false;
  const isInAction = actionsOf(stall).some(
    (each) => each.server === node && each.fromMs <= atMs && atMs <= each.toMs,
  );
  const failures = between(stall, atMs, atMs + longWaitMs, {
    shows: ['probe-failed', 'monitor-result', 'monitor-failed'],
  });
  return !isInAction && failures.length === 0;
}

/** Returns the earlier stalls of the client, each from the fault or command that began it. */
function stallsBefore(stall: Stall): Span[] {
  const gaps = stall.clients.filter(({ name }) => name === stall.client).flatMap((each) => gapsOf(each, 0));
  return gaps
    .filter(({ endMs }) => endMs < stall.startMs - longWaitMs)
    .map(({ startMs, endMs }) => ({
      fromMs: Math.max(startMs - longWaitMs, lastTriggerMs(stall, startMs + 1000)),
      toMs: endMs,
    }));
}

/**
 * Returns what the daemons complained about before the run. An agent says it again with each action, and what it
 * said while the cluster was being set up no longer holds.
 */
function flawsFromTheStart({ healthyLogs = [] }: Stall): { node: string; text: string; atMs: number }[] {
  return healthyLogs
    .filter(({ text }) => !isAgentLine(text) && !wordings.some(({ firstStart }) => firstStart?.test(text)))
    .map((line) => ({ ...line, atMs: -Infinity }));
}
