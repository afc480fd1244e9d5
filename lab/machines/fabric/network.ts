import { z } from 'zod';
import type { Fencing } from './fencing.ts';
import type { NetworkEvent, NetworkEventFilter } from './network-event.ts';

/**
 * The Ethernet between the nodes, as a scenario acts on it and watches it. Under the embedded provider this is the fabric;
 * elsewhere packet filters and captures of the guests stand in, and a record says which. Times are the host's monotonic
 * clock in milliseconds (see labClock).
 */
export interface LabNetwork {
  /** Where rules and captures run: in the fabric, or in the guests. */
  readonly observer: 'fabric' | 'guests';
  /** Rules that are in force now, with the frames each one has hit. */
  rules(): Promise<ActiveRule[]>;
  /** Applies a rule at once and returns its id. It ends after ttlMs, even if this process has died. */
  addRule(rule: NetworkRule): Promise<string>;
  /** Ends a rule; true when it was still in force. Safe to call twice. */
  removeRule(id: string): Promise<boolean>;
  /** Network events that match, from now on. */
  observe(
    filter: NetworkEventFilter,
    onNetworkEvent: (networkEvent: NetworkEvent) => void,
  ): Promise<{ stop(): Promise<void> }>;
  /** The last fencing of each server. */
  fencings(): Promise<Fencing[]>;
  /** When the observer last had a frame from this node, on this network or on any; null when it never had one. */
  lastFrameFromMs(node: string, network?: string): Promise<number | null>;
}

const name = z.string().min(1);
const dayMs = 86_400_000;

const effectSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('drop') }),
  /** Part of the frames is dropped. */
  z.strictObject({ kind: z.literal('loss'), probability: z.number().min(0).max(1) }),
  /** Each frame waits delayMs plus or minus up to jitterMs; order is kept. */
  z.strictObject({
    kind: z.literal('delay'),
    delayMs: z.number().min(0).max(600_000),
    jitterMs: z.number().min(0).max(600_000),
  }),
  /** At most queueBytes wait for the link; the rest is dropped. */
  z.strictObject({
    kind: z.literal('rate'),
    bytesPerSecond: z.number().positive(),
    queueBytes: z.number().nonnegative(),
  }),
]);

/** What happens to frames from one node to another. Several rules on one path add up; drop wins. */
export const ruleSchema = z.strictObject({
  network: name,
  /** Sender and receiver; absent means any. A rule has one direction. */
  from: z.exactOptional(name),
  to: z.exactOptional(name),
  effect: effectSchema,
  ttlMs: z.number().positive().max(dayMs),
});
export type NetworkRule = z.output<typeof ruleSchema>;

export const activeRuleSchema = z.strictObject({
  ...ruleSchema.shape,
  id: name,
  expiresInMs: z.number().nonnegative(),
  hits: z.number().int().nonnegative(),
});
export type ActiveRule = z.output<typeof activeRuleSchema>;
