import type { EventKind } from '../results/events/event-kinds.ts';
import type { MonitorEvent } from '../stack.ts';

/**
 * The event kind of the log lines that match each pattern. The capture group `subject` becomes the subject of
 * the event.
 */
export type Meanings = readonly { pattern: RegExp; kind: EventKind }[];

export function eventIn(
  { text, guestMs }: { text: string; guestMs: number },
  source: MonitorEvent['source'],
  meanings: Meanings,
): MonitorEvent<EventKind> | undefined {
  const meaning = meanings.find(({ pattern }) => pattern.test(text));
  const subject = meaning?.pattern.exec(text)?.groups?.['subject'];
  return meaning && { source, kind: meaning.kind, text, guestMs, ...(subject !== undefined && { subject }) };
}

export function anyOf(...patterns: RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), 'i');
}
