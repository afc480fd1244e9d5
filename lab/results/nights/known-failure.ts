import { z } from 'zod';

/** How a built-in stack is known to fail in one scenario with its default settings. */
export const BuiltInFailure = z.strictObject({
  /** The acknowledged writes that one run loses. */
  lostWrites: z.int().positive().optional(),
  /** The checks that fail, other than the check for lost writes. */
  checks: z.array(z.string()).optional(),
  /** The errors that clients get, e.g. `EIO`. */
  errors: z.array(z.string()).optional(),
  /** True if only some runs fail. */
  byChance: z.boolean().optional(),
});
export type BuiltInFailure = z.infer<typeof BuiltInFailure>;

/** A failure that occurred tonight, and is no regression because it was known before. */
export const KnownFailure = z.strictObject({
  kind: z.enum(['lost-write', 'failed-check']),
  /** `built-in`: it is on the list that comes with a built-in stack. `baseline`: a person has accepted it. */
  source: z.enum(['built-in', 'baseline']),
  /** The checks that failed. */
  checks: z.array(z.string()),
  /** One sentence with its figures. */
  message: z.string(),
  /** The runs that show it. */
  runs: z.array(z.string()),
});
export type KnownFailure = z.infer<typeof KnownFailure>;
