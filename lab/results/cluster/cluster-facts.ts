import { z } from 'zod';
import { StoredAdvice } from '../advice.ts';

/** What determines the length of a phase. */
export const phaseTimerFields = {
  /** The setting that governs its length, e.g. `deadtime=10`. */
  governedBy: z.string().optional(),
  /** The name of that setting. */
  setting: z.string().optional(),
  /**
   * What ends the client's wait. `retry`: its next retry. `reset`: the server resets the connection. `timeo`:
   * for NFS, either a TCP retransmission or the mount's timeout.
   */
  timer: z.enum(['retry', 'timeo', 'reset']).optional(),
  /** Ways to shorten the phase; absent if none is known. */
  shorten: z.array(StoredAdvice).optional(),
};

/** Matches the events that have all of these fields. */
const StepEnd = z.strictObject({
  kind: z.string(),
  node: z.string().optional(),
  subject: z.string().optional(),
  text: z.string().optional(),
  /** Set if the event ends the step only for this client. */
  client: z.string().optional(),
});
export type StepEnd = z.infer<typeof StepEnd>;

const Step = z.strictObject({
  /** The name of its phase. */
  name: z.string(),
  /** The events that end it. Only those that occur in this run are listed. */
  ends: z.array(StepEnd),
  ...phaseTimerFields,
});
export type Step = z.infer<typeof Step>;

type PhaseTimer = Pick<Step, keyof typeof phaseTimerFields>;

/** Copies the fields of `phaseTimerFields` that are set. */
export function phaseTimerOf({ governedBy, setting, timer, shorten }: PhaseTimer): PhaseTimer {
  return {
    ...(governedBy !== undefined && { governedBy }),
    ...(setting !== undefined && { setting }),
    ...(timer !== undefined && { timer }),
    ...(shorten !== undefined && { shorten }),
  };
}

/** The steps in which the first service moves to a server, if nothing goes wrong. */
const TakeoverSteps = z.strictObject({
  /** `manager-restart`: heartbeat restarts itself first, as it does after a partition. */
  cause: z.enum(['node-lost', 'planned', 'manager-restart']),
  /** Absent if it is not known. */
  from: z.string().optional(),
  to: z.string(),
  steps: z.array(Step),
});
export type TakeoverSteps = z.infer<typeof TakeoverSteps>;

const ServiceFacts = z.strictObject({
  addresses: z.array(z.string()),
  /** null if it is not known. */
  port: z.int().nullable(),
  /** The kind of its writers, e.g. `nfs-append`, or `unknown`. */
  protocol: z.string(),
  clients: z.array(z.string()),
  /** The names by which events refer to its parts. Empty if the cluster has only one service. */
  subjects: z.array(z.string()),
});
export type ServiceFacts = z.infer<typeof ServiceFacts>;

/** What an explanation must know about the cluster, besides its settings. */
export const ClusterFacts = z.strictObject({
  manager: z.enum(['pacemaker', 'heartbeat', 'keepalived', 'other']),
  /** The longest time in which the timers detect a lost server; null if that is not known. */
  detectionMs: z.number().nullable(),
  /** The timers that govern the phases after a boot, by the name of the phase. */
  startupTimers: z.record(z.string(), z.string()),
  /** Scenarios act on the first one. */
  services: z.array(ServiceFacts),
  /** The address from which each client reaches its service. */
  clientAddresses: z.record(z.string(), z.string()),
  takeovers: z.array(TakeoverSteps),
});
export type ClusterFacts = z.infer<typeof ClusterFacts>;

/** The facts of a run that never began. */
export const noClusterFacts: ClusterFacts = {
  manager: 'other',
  detectionMs: null,
  startupTimers: {},
  services: [],
  clientAddresses: {},
  takeovers: [],
};
