// The scheduler repeats every failure in each of its decisions, until somebody cleans it up.
import type { TimelineEvent } from '../../results/events/timeline.ts';

const recordedAt = /Unexpected result \(.*\) was recorded for .* at (\w{3} +\d+ [\d:]{8} \d{4})\b/;

/**
 * Returns when a failure that the scheduler reports has happened, in the server's local time, read as UTC.
 * Pacemaker has logged that date since 2.0.3.
 */
export function localFailureMs(text: string): number | undefined {
  const date = recordedAt.exec(text)?.[1];
  return date === undefined ? undefined : Date.parse(`${date} UTC`);
}

/** The lines of one decision, or about the end of one operation, are logged within this time. */
const togetherMs = 1000;

const areTogether = (a: TimelineEvent, b: TimelineEvent): boolean =>
  a.node === b.node && Math.abs(a.atMs - b.atMs) < togetherMs;

/**
 * Leaves out the scheduler's reports of failed monitors that have no date, unless something shows that the
 * failure is new: the server has reported it, or the scheduler acts on it.
 */
export function withoutUndatedFailures(events: readonly TimelineEvent[]): TimelineEvent[] {
  const signs = events.filter(
    ({ shows, action }) => shows === 'monitor-result' || shows === 'to-be-fenced' || action === 'recover',
  );
  const isSignOf = (report: TimelineEvent, sign: TimelineEvent): boolean => {
    const { resource = '', server, atMs } = report;
    if (sign.shows === 'monitor-result')
      return sign.resource === resource && sign.server === server && sign.atMs < atMs + togetherMs;
    const isReaction =
      sign.resource === resource ||
      (sign.server === server && /failed there|resource failure/.test(sign.text));
    return isReaction && areTogether(report, sign);
  };
  const isUndated = ({ shows, text }: TimelineEvent): boolean =>
    shows === 'monitor-failed' && /Processing failed| at unknown time/.test(text);
  return events.filter((event) => !isUndated(event) || signs.some((sign) => isSignOf(event, sign)));
}

/** Up to Pacemaker 2.1.1, only the executor logs the limit of an operation that has timed out. */
export function withTimeLimits(events: readonly TimelineEvent[]): TimelineEvent[] {
  const limits = events.filter(({ shows }) => shows === 'operation-timed-out');
  return events.map((event) => {
    if (event.timedOut !== true || event.ms !== undefined) return event;
    const resource = event.resource ?? event.subject;
    const ms = limits.find((each) => each.resource === resource && areTogether(each, event))?.ms;
    return ms === undefined ? event : { ...event, ms };
  });
}
