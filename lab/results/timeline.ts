import { z } from 'zod';
import type { EventKind } from './event-kinds.ts';

/** Something that happened during the run. */
export const TimelineEvent = z.strictObject({
  atMs: z.number(),
  /** Accuracy of the time, which depends on the clock of the source. */
  uncertaintyMs: z.number().nonnegative(),
  /** `fabric`: frames on the network. `capture`: frames that guests saw. `probe`: a client. */
  source: z.enum(['lab', 'fabric', 'capture', 'drbd', 'cluster', 'kernel', 'console', 'probe']),
  /** Where it happened, or who saw it. */
  node: z.string().optional(),
  /** Older records and users' own stacks may have further kinds. */
  kind: z.string() as unknown as z.ZodType<EventKind>,
  /** What it is about, e.g. the peer, a resource or a fault. */
  subject: z.string().optional(),
  /** The MAC address in a frame. */
  mac: z.string().optional(),
  /** What was seen. */
  text: z.string(),
});
export type TimelineEvent = z.infer<typeof TimelineEvent>;
