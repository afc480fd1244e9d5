import { z } from 'zod';
import { KnownFailure } from './known-failure.ts';

/** What counts as a regression: the `rules` of nightly.yaml. */
export const Rules = z.strictObject({
  /** The smallest change of a stall that matters, as a share of the median. */
  shiftShare: z.number().positive().default(0.1),
  /** The smallest change that matters, in seconds. A change must reach both thresholds. */
  shiftSeconds: z.number().positive().default(0.5),
  /**
   * The fraction by which stalls normally vary from night to night. The significance test ignores that much
   * of a change.
   */
  nightShare: z.number().nonnegative().default(0.02),
  /** The accepted probability of a false alarm in a night. */
  falseAlarmsPerNight: z.number().positive().max(1).default(0.01),
  /** A cell is compared once it has this many accepted runs. In virtual time, one is enough. */
  leastHistory: z.int().positive().default(2),
  /** Only this many of the newest accepted runs are used. */
  mostHistory: z.int().positive().default(50),
  /**
   * A cell gets additional runs if its p-value is below this value, but not yet low enough to report a
   * regression.
   */
  suspicion: z.number().positive().max(1).default(0.05),
  /** The maximum number of these additional runs. */
  confirmRepeats: z.int().nonnegative().default(15),
  /** Client errors that do not count as a regression. */
  ignoredErrors: z.array(z.string()).default([]),
});
export type Rules = z.infer<typeof Rules>;

/** One thing that is worse (or better) in a cell than before. */
export const NightFinding = z.strictObject({
  kind: z.enum([
    'lost-write',
    'lost-lock',
    'new-error',
    'verdict-rate',
    'slower',
    'faster',
    'moved',
    // Only in older reports.
    'outside-prediction',
    'infrastructure',
    'not-run',
  ]),
  /** `regression` fails the night; `notice` is only reported. */
  weight: z.enum(['regression', 'notice', 'improvement']),
  /** One sentence with its figures. */
  message: z.string(),
  /** The runs that show it. */
  runs: z.array(z.string()),
});
export type NightFinding = z.infer<typeof NightFinding>;

export const CellJudgement = z.strictObject({
  cell: z.string(),
  verdict: z.enum(['regressed', 'improved', 'unchanged', 'first-night', 'not-run', 'unknown']),
  findings: z.array(NightFinding),
  /** Tonight's failures that were known before. They do not affect the verdict. */
  knownFailures: z.array(KnownFailure),
  /** The stalls of the first window in seconds, tonight and in the accepted history (oldest first). */
  now: z.array(z.number()),
  before: z.array(z.number()),
  /**
   * How much the stalls grew tonight (negative if they shrank), in seconds and as a share of the earlier
   * median. null if `now` or `before` is empty. In virtual time, where nothing differs by chance, `pValue` is
   * null.
   */
  shift: z.strictObject({ seconds: z.number(), share: z.number(), pValue: z.number().nullable() }).nullable(),
  /**
   * The phase whose median grew (or shrank) most; null if the stall has hardly changed. It is always null in
   * virtual time.
   */
  phase: z
    .strictObject({
      name: z.string(),
      beforeSeconds: z.number(),
      nowSeconds: z.number(),
      /** The setting that determines the length of this phase, e.g. `deadtime=30`. */
      governedBy: z.string().nullable(),
    })
    .nullable(),
  /**
   * Changes that may explain the result: `package drbd-utils on nfs01: 9.15 -> 9.22`,
   * `setting deadtime: 10 -> 30`.
   */
  suspects: z.array(z.string()),
});
export type CellJudgement = z.infer<typeof CellJudgement>;

export const Judgement = z.strictObject({
  night: z.string(),
  /**
   * Precedence: `regressed`, then `incomplete`, then `unchanged`. `first-night` if no cell has enough
   * accepted runs.
   */
  verdict: z.enum(['regressed', 'unchanged', 'first-night', 'incomplete']),
  /** The verdict in one sentence, with its figures. */
  sentence: z.string(),
  cells: z.array(CellJudgement),
  rules: Rules,
});
export type Judgement = z.infer<typeof Judgement>;
