import { z } from 'zod';
import { NfsLock, Verdict } from './record.ts';

/** A phase in a summary. */
const PhaseSummary = z.strictObject({
  name: z.string(),
  seconds: z.number().nonnegative().nullable(),
  governedBy: z.string().nullable(),
});
export type PhaseSummary = z.infer<typeof PhaseSummary>;

/** A line of the index, as `lab list runs --json` prints it. It can be rebuilt from the record. */
export const RunSummary = z.strictObject({
  /** Id of the run, also the name of its folder. */
  id: z.string(),
  /** The night that the run belongs to. */
  night: z.string().nullable(),
  stack: z.string(),
  edition: z.enum(['period', 'current']),
  scenario: z.string(),
  /** All settings of the stack, defaults included. */
  settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  provider: z.string(),
  /** The kind of host. Runs on different kinds are never compared. */
  hostClass: z.string(),
  verdict: Verdict,
  /** Why the run could not be judged. */
  broken: z.string().nullable(),
  /** The checks that did not pass. */
  failed: z.array(z.strictObject({ name: z.string(), verdict: Verdict, message: z.string() })),
  /** ISO 8601, UTC. */
  startedAt: z.string(),
  durationMs: z.number().nonnegative(),
  /** The longest stall in the first window, e.g. the failover. */
  stallSeconds: z.number().nonnegative().nullable(),
  /** The phases of the first window. */
  phases: z.array(PhaseSummary),
  /**
   * The other windows, e.g. the failback. If there are several services, all windows follow again for each
   * additional one.
   */
  windows: z.array(
    z.strictObject({
      name: z.string(),
      stallSeconds: z.number().nonnegative().nullable(),
      phases: z.array(PhaseSummary),
    }),
  ),
  /** The longest stall that passes, for each window. */
  budgets: z.array(z.number().positive()),
  /** Failed operations of all clients by errno. */
  errors: z.record(z.string(), z.int().positive()),
  /**
   * Acknowledged writes of all clients that are missing; null if none is known to be missing, but some could
   * not be read back.
   */
  lost: z.int().nonnegative().nullable(),
  damaged: z.int().nonnegative().nullable(),
  /** How many lost writes of all clients the writer could hide. */
  unseenLoss: z.int().nonnegative(),
  /** The longest time with two active servers. */
  overlapMs: z.number().nonnegative(),
  /** Overlaps up to this length were ignored: 250, or 0 if the record has exact uncertainties. */
  unseenOverlapMs: z.number().nonnegative(),
  /** True if the scenario loses writes on purpose, e.g. by a split brain. */
  lossExpected: z.boolean(),
  /** The result for the NFS lock that a client held; null if it was not checked. */
  lock: NfsLock.shape.outcome.nullable(),
  /** The expected stall of the first window. */
  predicted: z.strictObject({ fromSeconds: z.number(), toSeconds: z.number() }).nullable(),
  seed: z.int().nonnegative().nullable(),
  /** Which repeat it was, from 1: seed and repeat determine the moment of the first fault. */
  repeat: z.int().positive().nullable(),
  /** Differs if any package or program differs. */
  versionsDigest: z.string(),
});
export type RunSummary = z.infer<typeof RunSummary>;
