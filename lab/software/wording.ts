import type { EventKind } from '../results/events/event-kinds.ts';
import type { MonitorEvent } from '../stack.ts';
import type { LogLabel } from '../results/events/event-labels.ts';

/** What `lab` knows about the words of one program's log, beyond the kinds of its events. */
export interface Wording {
  /**
   * Patterns for notable lines. The key of the first match is stored in the event's `shows` field, and the
   * named groups become fields too. A list has the wordings of several releases. Reports can also quote lines
   * that match none of these patterns.
   */
  labels?: Partial<Record<LogLabel, RegExp | RegExp[]>>;
  /** The subjects by which a rule or a story may select the lines that it quotes. */
  topics?: Record<string, RegExp>;
  /** Matches the lines of a cluster manager itself, as opposed to those of its agents. */
  managerLine?: RegExp;
  /** Matches the names of its daemons, if the problems that they log mostly follow from those of others. */
  repeatsOthers?: RegExp;
  /** Problems that have none of the usual words, such as "error". Case is ignored. */
  trouble?: RegExp[];
  /** Lines that healthy clusters log too, or that only repeat an event or another line. Case is ignored. */
  noise?: RegExp[];
  /** Harmless complaints that every cluster logs at its first start. */
  firstStart?: RegExp;
}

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
