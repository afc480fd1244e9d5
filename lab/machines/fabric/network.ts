import { z } from 'zod';
import type { Fencing } from './fencing.ts';
import type { NetworkEvent, NetworkEventFilter } from './network-event.ts';

/**
 * The networks between the nodes, which a scenario can disturb and observe. With the provider `qemu`, the
 * fabric (a virtual switch) implements this. Other providers use packet filters and captures in the guests;
 * the record of a run names the method. Times are in milliseconds on the lab's clock (see labClock).
 */
export interface LabNetwork {
  /**
   * Where rules and captures run: in the fabric, or in the guests. A user's own machines have rules, but
   * neither captures nor a console: `none`.
   */
  readonly observer: 'fabric' | 'guests' | 'none';
  /** Rules that are in force now, each with the number of frames that it has matched (`hits`). */
  rules(): Promise<ActiveRule[]>;
  /** Applies a rule at once and returns its id. It ends after ttlMs, even if this process has died. */
  addRule(rule: NetworkRule): Promise<string>;
  /** Present if adding a rule takes time. Does all the work for these rules, except for giving them effect. */
  prepareRules?(rules: readonly NetworkRule[]): Promise<PreparedRules>;
  /** Ends a rule; returns true if it was still in force. Safe to call twice. */
  removeRule(id: string): Promise<boolean>;
  /** Reports the network events that match the filter, from now on. */
  observe(
    filter: NetworkEventFilter,
    onNetworkEvent: (networkEvent: NetworkEvent) => void,
  ): Promise<{ stop(): Promise<void> }>;
  /** For each server, the last time that it was fenced. */
  fencings(): Promise<Fencing[]>;
  /**
   * Returns the time of the last frame seen from this node on `network` (default: any network); null if none
   * was seen.
   */
  lastFrameFromMs(node: string, network?: string): Promise<number | null>;
}

export interface PreparedRules {
  readonly ids: readonly string[];
  /** Gives effect to all of them, at some moment between this call and its return. Their ttlMs begins then. */
  switchOn(): Promise<void>;
}

const name = z.string().min(1);
const dayMs = 86_400_000;

const effectSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('drop') }),
  /** Frames are dropped at random. */
  z.strictObject({ kind: z.literal('loss'), probability: z.number().min(0).max(1) }),
  /** Each frame waits delayMs plus or minus up to jitterMs; order is kept. */
  z.strictObject({
    kind: z.literal('delay'),
    delayMs: z.number().min(0).max(600_000),
    jitterMs: z.number().min(0).max(600_000),
  }),
  /** At most queueBytes are queued for the link; frames that do not fit are dropped. */
  z.strictObject({
    kind: z.literal('rate'),
    bytesPerSecond: z.number().positive(),
    queueBytes: z.number().nonnegative(),
  }),
]);

/**
 * A rule for frames from one node to another. If several rules match, their effects add up; a drop rule
 * overrides the rest.
 */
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
