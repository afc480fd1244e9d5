import { z } from 'zod';
import { Servers, causeIds } from './hunt-ids.ts';
import { Step, roles } from './hunt-steps.ts';

/** The kinds of harm that a hunt can find, most severe first. */
export const violationKinds = [
  'lost-writes',
  'two-active',
  'replicas-differ',
  'kernel-crash',
  'failed-writes',
  'lost-lock',
  'no-service',
  'long-stall',
  'needs-operator',
] as const;

export const Violation = z.object({
  kind: z.enum(violationKinds),
  /** The first thing that went wrong, in words. */
  cause: z.string(),
  /**
   * Absent if the cause is not known. `cause` then lists what the steps of the try did, e.g. a power-off and
   * a partition.
   */
  causeId: z.enum(causeIds).optional(),
  /** The message of the check that failed. */
  message: z.string(),
});
export type Violation = z.infer<typeof Violation>;

/** A point after the last step of a try (one run of the hunt) at which a later try could add another step. */
export const Moment = z.object({
  when: Step.pick({ after: true, wait: true }),
  /**
   * The state of both servers in words, plus the next event if it is imminent. `servers` has that state as
   * data.
   */
  state: z.string(),
  servers: Servers,
  /** True if the cluster has settled and takes no further action. */
  isAtRest: z.boolean(),
  /** The servers that are down. */
  down: z.array(z.enum(roles)),
  /** The servers that lack an acknowledged write. */
  behind: z.array(z.enum(roles)),
});
export type Moment = z.infer<typeof Moment>;

/** The moment before the first step of a try, when the cluster is healthy. */
export const healthyStart: Moment = {
  when: {},
  state: 'active | standby',
  servers: { words: 'active | standby', situations: ['whole'], diskless: [] },
  isAtRest: true,
  down: [],
  behind: [],
};

/**
 * What a hunt keeps of a run. `run` is its id, and `digest` the hash of its events, writes and lock requests.
 */
export const Outcome = z.object({
  run: z.string(),
  digest: z.string(),
  /** The schema version of the run's record; null if not known. Digests of different versions cannot be compared. */
  recordSchema: z.number().nullable(),
  /** What went wrong, e.g. lost writes. */
  harm: Violation.optional(),
  /** Why the run is inconclusive. */
  doubt: z.string().optional(),
  /**
   * Harm to clients that was unavoidable, because no server could serve for a time. It does not count as a
   * finding.
   */
  excused: z.string().optional(),
  /**
   * True if a step was not executed: the event that it waited for never came, or its server went down first.
   */
  isMissed: z.boolean(),
  moments: z.array(Moment),
  /** How the state of the cluster changed during the run. */
  timeline: z.array(z.object({ seconds: z.number(), text: z.string() })),
});
export type Outcome = z.infer<typeof Outcome>;

/**
 * One sequence of steps and its outcome. `state` is the cluster state in which the last step was meant to
 * run.
 */
export const Try = z.object({ steps: z.array(Step), state: z.string(), servers: Servers, outcome: Outcome });
export type Try = z.infer<typeof Try>;

export const HuntFinding = z.object({
  harm: Violation,
  steps: z.array(Step),
  /** How many tries of the search had this finding. */
  seen: z.number(),
  /** The number of the first such try, from 1. */
  firstTry: z.number(),
  timeline: Outcome.shape.timeline,
  /**
   * How exact the timing of each step after the first must be; `step` counts from 1. `holds` is the longest
   * extra delay in seconds at which the harm still occurred (0 if none). `fails` is the next longer delay
   * that was tried, which avoided the harm (null if none).
   */
  windows: z.array(z.object({ step: z.number(), holds: z.number(), fails: z.number().nullable() })),
  /** A repeat run of these steps. Absent if the hunt was interrupted first. */
  replay: z.object({ run: z.string(), isIdentical: z.boolean() }).optional(),
  /**
   * The same steps, run with the settings that should prevent the harm. They worked if there is neither
   * `harm` nor `doubt`.
   */
  remedy: Outcome.pick({ doubt: true, excused: true })
    .extend({ setting: z.string(), harm: Violation.nullable() })
    .optional(),
});
export type HuntFinding = z.infer<typeof HuntFinding>;

/** hunt.json. */
export const Hunt = z.object({
  schema: z.literal(1),
  /** The name of the stack, or the path of the user's own stack. */
  stack: z.string(),
  name: z.string(), // The name of the lab.
  set: z.array(z.string()), // The arguments of `--set`.
  /**
   * A hash of the stack's files and settings; null if not known. The tries are only valid for a cluster with the
   * same hash.
   */
  cluster: z.string().nullable(),
  /** The value of `--max-stall`, as the user gave it. */
  maxStall: z.string().optional(),
  seed: z.number(),
  /** The values that the hunt may use for the `do` of a step, e.g. `power-off` or `move`. */
  actions: z.array(z.string()),
  /**
   * Each try is chosen without the results of the previous `lag - 1` tries, because those may still be
   * running.
   */
  lag: z.number(),
  /** The scenarios in which the audit expects harm. */
  suspects: z.array(z.string()),
  /** True with `--random`, which chooses every try at random. */
  isRandom: z.boolean().optional(),
  shard: z.object({ index: z.number(), of: z.number() }),
  /** In a merged hunt: the numbers of the shards that were missing or unfinished. */
  missingShards: z.array(z.number()).optional(),
  limit: z.object({ tries: z.number().optional(), seconds: z.number().optional() }),
  /** How long the hunt has searched. */
  seconds: z.number(),
  isComplete: z.boolean(),
  tries: z.array(Try),
  findings: z.array(HuntFinding),
  /** Every finished run, by a hash of its steps. A hunt that resumes does not repeat them. */
  runs: z.record(z.string(), Outcome),
});
export type Hunt = z.infer<typeof Hunt>;

export const causeKey = ({ kind, cause, causeId }: Violation): string => `${kind}: ${causeId ?? cause}`;

/** The scenario of every try has this name, whatever its steps are. */
export const tryName = 'try';

export const findingName = (number: number): string => `finding-${number}`;

export function huntVerdict({ findings, tries, isComplete }: Hunt): 'pass' | 'fail' | 'unknown' {
  if (findings.length > 0) return 'fail';
  return isComplete && tries.length > 0 && tries.every(({ outcome }) => outcome.doubt === undefined)
    ? 'pass'
    : 'unknown';
}
