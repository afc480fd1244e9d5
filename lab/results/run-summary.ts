import { z } from 'zod';
import { NfsLock, Verdict } from './record.ts';

const PhaseSummary = z.strictObject({
  name: z.string(),
  seconds: z.number().nonnegative().nullable(),
  governedBy: z.string().nullable(),
});
export type PhaseSummary = z.infer<typeof PhaseSummary>;

/**
 * What is kept of a run where many are looked at together: a line of the index, a point of a night. It follows from the record
 * alone and can be made again at any time.
 */
export const RunSummary = z.strictObject({
  /** Id of the run, also the name of its folder. */
  id: z.string(),
  /** Id of the night that it was run for; null for a run by hand. */
  night: z.string().nullable(),
  stack: z.string(),
  edition: z.enum(['period', 'current']),
  scenario: z.string(),
  /** All settings of the stack, defaults included. */
  settings: z.record(z.string(), z.union([z.string(), z.number(), z.boolean()])),
  provider: z.string(),
  /** Kind of host: runs of different ones are never compared. See `hostClassOf`. */
  hostClass: z.string(),
  verdict: Verdict,
  /** First line of why the rig broke; null where it did not. */
  broken: z.string().nullable(),
  /** Names of the checks that did not pass, with their verdicts and messages. */
  failed: z.array(z.strictObject({ name: z.string(), verdict: Verdict, message: z.string() })),
  /** ISO 8601, UTC. */
  startedAt: z.string(),
  durationMs: z.number().nonnegative(),
  stallSeconds: z.number().nonnegative().nullable(),
  /** Of the first window: its phases; null seconds where the end was not observed. */
  phases: z.array(PhaseSummary),
  /** The other windows, as the failback. */
  windows: z.array(
    z.strictObject({
      name: z.string(),
      stallSeconds: z.number().nonnegative().nullable(),
      phases: z.array(PhaseSummary),
    }),
  ),
  /** The longest stall that passed, for each window. */
  budgets: z.array(z.number().positive()),
  /** Failed operations of all clients by errno. */
  errors: z.record(z.string(), z.int().positive()),
  /** Acknowledged writes lost or damaged, all clients together; null where nothing could be read back. */
  lost: z.int().nonnegative().nullable(),
  damaged: z.int().nonnegative().nullable(),
  /** How many lost writes of all clients the writer could hide; 0 but for older runs on NFS. */
  unseenLoss: z.int().nonnegative(),
  /** The longest time with two active servers, and the longest one that this run would have ignored regardless of its clocks. */
  overlapMs: z.number().nonnegative(),
  unseenOverlapMs: z.number().nonnegative(),
  /** True if the scenario loses writes on purpose, e.g. by a split brain. */
  lossExpected: z.boolean(),
  /** The result for the NFS lock that a client held; null if it was not checked. */
  lock: NfsLock.shape.outcome.nullable(),
  /** Band predicted for the first window; null without one. */
  predicted: z.strictObject({ fromSeconds: z.number(), toSeconds: z.number() }).nullable(),
  seed: z.int().nonnegative().nullable(),
  /** Which repeat it was, from 1: seed and repeat determine the moment of the first fault. */
  repeat: z.int().positive().nullable(),
  /** Digest of all versions of all nodes: where two differ, the records tell what. */
  versionsDigest: z.string(),
});
export type RunSummary = z.infer<typeof RunSummary>;
