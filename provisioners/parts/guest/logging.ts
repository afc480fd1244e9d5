import type { EventKind } from '../../../lab/results/events/event-kinds.ts';
import type { Monitor, MonitorEvent } from '../../../lab/stack.ts';

/** Follows log files until `lab` closes the command's stdin. */
export function followLogs(node: string, files: readonly string[], parse: Monitor['parse']): Monitor {
  return {
    node,
    command:
      `tail -q -n0 -F ${files.join(' ')} </dev/null 2>/dev/null & ` +
      'tail=$!; cat >/dev/null; kill $tail 2>/dev/null; exit 0',
    parse,
  };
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
