import { z } from 'zod';
import type { EventKind } from './event-kinds.ts';
import { FaultEffects } from './fault-effects.ts';
import type { EventLabel } from './event-labels.ts';

export type Period = Record<'startMs' | 'endMs', number>;

/** Something that happened during the run. */
export const TimelineEvent = z.strictObject({
  atMs: z.number(),
  /** Accuracy of the time, which depends on the clock of the source. */
  uncertaintyMs: z.number().nonnegative(),
  /** `fabric`: frames on the network. `capture`: frames that guests saw. `probe`: the writer on a client. */
  source: z.enum(['lab', 'fabric', 'capture', 'drbd', 'cluster', 'kernel', 'console', 'probe']),
  /** Where it happened, or who saw it. */
  node: z.string().optional(),
  /** Users' own stacks may have additional kinds. */
  kind: z.string() as unknown as z.ZodType<EventKind>,
  /** What it is about, e.g. the peer, a resource or a fault. */
  subject: z.string().optional(),
  /** The MAC address in a frame. */
  mac: z.string().optional(),
  /** What was seen. */
  text: z.string(),
  /** A label that is more specific than `kind`, e.g. `monitor-failed` or `split-brain`. */
  shows: (z.string() as unknown as z.ZodType<EventLabel>).optional(),
  /** For an event from a log line: the resource, script or device mentioned in it. */
  resource: z.string().optional(),
  /** For an event from a log line: the server mentioned in it. */
  server: z.string().optional(),
  /** The new value of a node attribute, or the dependency that forces a resource to restart. */
  value: z.string().optional(),
  /** The operation on a resource (e.g. `start` or `promote`), or the fencing action (`reboot` or `off`). */
  action: z.string().optional(),
  /** True if a time limit ended the action. */
  timedOut: z.boolean().optional(),
  /** The timeout of the action, or how long a peer was silent. */
  ms: z.number().optional(),
  /**
   * Selected key:value pairs of a `drbdsetup events2` line. Its first two words are stored under the keys
   * `change` and `object`.
   */
  drbd: z.record(z.string(), z.string()).optional(),
  /** For the events of a fault: what it does. */
  effects: FaultEffects.optional(),
  /** What an operator did, in words. */
  title: z.string().optional(),
  /** The operator's command. */
  command: z.string().optional(),
});
export type TimelineEvent = z.infer<typeof TimelineEvent>;

export function eventsDuring(events: readonly TimelineEvent[], { startMs, endMs }: Period): TimelineEvent[] {
  return events.filter(({ atMs }) => atMs >= startMs && atMs <= endMs);
}

/** The fields that an event may have beside its time, origin, kind, subject and text. */
export type Details = Omit<
  TimelineEvent,
  'atMs' | 'uncertaintyMs' | 'source' | 'node' | 'kind' | 'subject' | 'text'
>;
