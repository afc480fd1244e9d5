import { z } from 'zod';
import { roles } from './hunt-steps.ts';

/** The known causes of a finding, by id. */
export const causes = {
  'both-active': 'both servers were active',
  'booted-alone': 'a server booted alone and served its old data',
  'stale-takeover': 'a standby with old data took over',
  'fencing-failed': 'fencing failed',
  'resource-failed': 'a resource failed',
  'no-quorum': 'the remaining server had no quorum',
  'split-brain': 'the replicas refuse each other after a split brain',
  'back-too-soon': 'a fenced server came back too soon, and Pacemaker exited',
  'handler-hung': 'a handler of DRBD hung',
  'takeover-given-up': 'heartbeat gave up a takeover, and did not try again',
} as const;
export type CauseId = keyof typeof causes;
export const causeIds = Object.keys(causes) as CauseId[];

/**
 * The situations in which a step can run. `whole`: the first server is active, and the second one is a
 * standby.
 */
export const Situation = z.enum(['whole', 'takeover', 'resync', 'fencing', 'boot', 'old-data', 'both-down']);
export type Situation = z.infer<typeof Situation>;

/** The state of both servers. */
export const Servers = z.object({
  /** A short description, which also serves as the key of the state. */
  words: z.string(),
  situations: z.array(Situation),
  /** The servers whose disk DRBD has detached. */
  diskless: z.array(z.enum(roles)),
});
export type Servers = z.infer<typeof Servers>;
