import { z } from 'zod';

/**
 * What a fault does to its machine. The state of the cluster, the checks and the causes go by these effects,
 * and never by the name of a fault. A fault without effects is valid, but few causes can name it.
 */
export const FaultEffects = z.strictObject({
  /**
   * `off`: it has no power until the fault is healed, even if it is fenced. `halted`: its kernel stops at once,
   * and fencing can restart it. `reset`: it restarts at once. `rebooted`: it shuts down cleanly, and restarts.
   * `frozen`: it is paused.
   */
  power: z.enum(['off', 'halted', 'reset', 'rebooted', 'frozen']).optional(),
  /** A network card has lost its cable, is taken down, or loses its link again and again. */
  link: z.enum(['unplugged', 'down', 'flapping']).optional(),
  /** The disk of the service never answers, has no space left, or answers late. */
  disk: z.enum(['hangs', 'full', 'slow']).optional(),
  /** The time that a slow disk adds to each request. */
  diskLatencyMs: z.number().nonnegative().optional(),
  /** The fence device that the machine uses fails, or is slow. */
  fencing: z.enum(['fails', 'slow']).optional(),
  /** The name of a process that is killed, or stopped by a signal. */
  kills: z.string().optional(),
  /** The cluster manager is stopped cleanly, so the server takes nothing over. */
  leavesCluster: z.literal(true).optional(),
  /** On the active server or on a client, it blocks the client until the cluster reacts. */
  blocksClients: z.literal(true).optional(),
  /** It can keep one server from hearing another. */
  silences: z.literal(true).optional(),
  /** It only drops the frames to its machine (`in`), or only those from it (`out`). */
  direction: z.enum(['in', 'out']).optional(),
});
export type FaultEffects = z.infer<typeof FaultEffects>;

/** Returns true if a machine stops without a shutdown, and loses what it has in memory. */
export function isCrash({ power }: FaultEffects = {}): boolean {
  return power === 'off' || power === 'halted' || power === 'reset';
}

/** Returns true if a machine boots again without anyone's help. */
export function restarts({ power }: FaultEffects = {}): boolean {
  return power === 'reset' || power === 'rebooted';
}

export const hitsFencing = ({ fencing }: FaultEffects = {}): boolean => fencing !== undefined;
