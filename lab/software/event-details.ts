import type { TimelineEvent, Details } from '../results/events/timeline.ts';
import { durationMs } from '../util/time/duration.ts';
import type { EventLabel } from '../results/events/event-labels.ts';
import { drbdFieldsOf } from './drbd/log.ts';
import { actionIn } from './pacemaker/log.ts';
import { wordings } from './programs.ts';

const logPatterns = wordings
  .flatMap(({ labels = {} }) => Object.entries(labels))
  .flatMap(([label, patterns]) => [patterns].flat().map((pattern) => [label, pattern] as const));

/** Parses a cluster, kernel or DRBD log line into fields of its event. */
export function withDetails<E extends Pick<TimelineEvent, 'source' | 'kind' | 'text' | 'shows'>>(
  event: E,
): E & Details {
  const { source, kind, text } = event;
  if (event.shows === 'unrelated') return event;
  if (source === 'drbd') return { ...event, drbd: drbdFieldsOf(text) };
  if (source !== 'cluster' && source !== 'kernel') return event;
  const [label, pattern] = logPatterns.find(([, each]) => each.test(text)) ?? [];
  if (label === undefined && kind === 'log') return event;
  const action = actionIn(text) ?? /\b(start|stop|promote|demote)$/.exec(text)?.[1];
  // A duration such as 1m30s or 9000 ms: the timeout of an operation, or how long a peer has been silent.
  const duration =
    /\b(?:(?:within|after|interval|received in) |timeout=(?=\d+ms\)))((?:[\d.]+ ?(?:ms|[hms]))+)\b/.exec(
      text,
    )?.[1];
  return {
    ...event,
    ...(pattern && {
      shows: label as EventLabel,
      ...Object.fromEntries(Object.entries(pattern.exec(text)?.groups ?? {}).filter(([, each]) => each)),
    }),
    ...(action !== undefined && { action }),
    ...(/timed[ _]out|timer expired|did not complete/i.test(text) && { timedOut: true }),
    ...(duration !== undefined && { ms: durationMs(duration) }),
  };
}
