import type { TimelineEvent } from '../../../results/events/timeline.ts';
import { stoppedBy, type Claim } from '../../claim.ts';
import { before, between, lastTriggerMs, longWaitMs, nextMs } from '../../evidence/events.ts';
import { quotesOf } from '../../evidence/quotes.ts';
import { assignment, joinNotes, msOf, settingNames, settingOf, settingsOf } from '../../evidence/settings.ts';
import { reasonAmong, restartedMs } from '../../evidence/actions.ts';
import { atStart, type Stall } from '../../evidence/stall.ts';
import { shorterMonitorInterval } from '../../../software/pacemaker/advice.ts';

/**
 * Pacemaker reports a failed monitor twice: as the result on the server, and then in each decision of the
 * scheduler.
 */
function failedMonitorsOf(stall: Stall, fromMs: number, toMs: number): TimelineEvent[] {
  const reports = between(stall, fromMs, toMs, {
    shows: ['monitor-result', 'monitor-failed'],
    server: stall.holder,
  });
  const isOld = ({ text, atMs }: TimelineEvent): boolean =>
    before(stall, atMs, { text, shows: 'monitor-failed' }) !== undefined;
  const isConfirmed = ({ resource, server, atMs }: TimelineEvent): boolean =>
    nextMs(stall, atMs - 1, { shows: 'monitor-failed', resource, server }) < Infinity;
  return reports.filter((report) => !isOld(report) && isConfirmed(report));
}

/** The service may run on for this long after a failure, e.g. until its server is fenced. */
const reactionMs = 30_000;
/** A monitor whose interval is shorter than this costs more than it saves. */
const shortIntervalSeconds = 10;

/**
 * A resource has failed on the active server. Pacemaker notices that at its next monitor operation, and then
 * recovers the service.
 */
export function failedMonitor(stall: Stall): Claim[] {
  const isUnrecovered = ({ resource = '', atMs }: TimelineEvent): boolean =>
    restartedMs(stall, resource, atMs) >= stall.startMs;
  const failure = failedMonitorsOf(stall, stall.startMs - reactionMs, stall.endMs).find(isUnrecovered);
  if (failure === undefined) return [];
  const { resource = '', server = '', atMs } = failure;
  // If the cluster has reacted to something else first, the failed monitor is a consequence.
  const reactedMs = nextMs(stall, stall.startMs - 1000, {
    kind: ['token-lost', 'peer-dead', 'replication-lost', 'resource-stopping', 'fenced'],
  });
  if (reactedMs < atMs) return [];
  const timeoutMs = timeoutMsOf(failure, stall);
  const quotes = quotesOf(
    stall,
    { fromMs: Math.max(lastTriggerMs(stall, atMs), atMs - timeoutMs - longWaitMs), toMs: atMs + 100 },
    { server, resource },
  );
  const because =
    timeoutMs > 0
      ? `the monitor of ${resource} on ${server} times out`
      : `the resource ${resource} has failed on ${server}`;
  const reason = reasonAmong(
    quotes.filter(({ isTrouble }) => isTrouble),
    resource,
  );
  const onFail = settingOf(stall, [
    ...settingNames(stall, `${resource}.monitor*.on-fail`),
    'op_defaults.on-fail',
  ]);
  const claim = { strength: 'stated', because, reason, server, resource, quotes, setting: onFail } as const;
  const hasStoppedService =
    atStart(stall, { kind: 'resource-stopping', node: server }, { kind: 'fenced', subject: server }).length >
    0;
  const isFollowedByTrigger = lastTriggerMs(stall, stall.startMs) > atMs;
  if (atMs - stall.startMs < 1000)
    return hasStoppedService && !isFollowedByTrigger ? [stoppedBy(failure, claim)] : [];

  const intervals = settingNames(stall, `${resource}.monitor*.interval`);
  const intervalMs =
    intervals.length === 0 ? Infinity : Math.max(...intervals.map((name) => msOf(stall.settings[name])));
  const wait = {
    ...claim,
    strength: 'seen',
    phase: 'monitor',
    event: failure,
    fromMs: atMs - intervalMs - timeoutMs - 1000,
    toMs: atMs,
  } as const;
  // If the monitor should have noticed sooner, something else was in the way, such as maintenance mode.
  if (wait.fromMs > stall.startMs + longWaitMs) return [];
  if (timeoutMs > 0)
    return [
      stoppedBy(failure, claim),
      { ...wait, setting: joinNotes(timeoutOf(resource, timeoutMs, stall), onFail) },
    ];
  const set =
    intervalMs > 1000 * shortIntervalSeconds && intervals.length === 1
      ? assignment(stall, intervals[0], `${shortIntervalSeconds}s`)
      : undefined;
  const remedy = set && { ...shorterMonitorInterval(resource), set };
  const setting = joinNotes(settingsOf(stall, intervals), onFail);
  return [
    stoppedBy(failure, claim),
    { ...wait, because: `${because}, which only its next monitor operation detects`, setting, remedy },
  ];
}

/** Stands for a limit that was not logged. */
const unknownTimeoutMs = 1;

/** Returns how long the monitor ran before it timed out; 0 if it ended with a result. */
function timeoutMsOf({ resource, server, atMs }: TimelineEvent, stall: Stall): number {
  const reports = between(stall, atMs, atMs + longWaitMs, { resource, server, timedOut: true });
  return reports.length === 0 ? 0 : Math.max(unknownTimeoutMs, ...reports.map(({ ms = 0 }) => ms));
}

function timeoutOf(resource: string, loggedMs: number, stall: Stall): string | undefined {
  const own = settingNames(stall, `${resource}.monitor*.timeout`);
  const cited = own.length > 1 ? undefined : settingOf(stall, [...own, 'op_defaults.timeout']);
  return cited ?? (loggedMs > unknownTimeoutMs ? `timeout=${loggedMs / 1000}s of the operation` : undefined);
}
