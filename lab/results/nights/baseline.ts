import { z } from 'zod';

/** The accepted runs of one cell on one kind of host. */
export const AcceptedRuns = z.strictObject({
  /** Ids, oldest first. */
  runs: z.array(z.string()),
  /**
   * The reference for noticing slow drift: the runs that a person accepted last, or else the first runs of
   * the cell.
   */
  anchor: z.array(z.string()),
  /** Those of these runs that a person has accepted. Only their failures are known failures. */
  byHand: z.array(z.string()),
  /**
   * The night that was accepted last, and how: by hand, or automatically because the cell had no regression.
   */
  last: z.strictObject({ night: z.string(), by: z.enum(['hand', 'unchanged']) }),
});
export type AcceptedRuns = z.infer<typeof AcceptedRuns>;

/** `baseline.json` in the results folder: the accepted runs that each night is compared with. */
export const Baseline = z.strictObject({
  schema: z.literal(2),
  /** By the key of the cell, then by the kind of host. */
  cells: z.record(z.string(), z.record(z.string(), AcceptedRuns)),
});
export type Baseline = z.infer<typeof Baseline>;
