import { z } from 'zod';
import { CellJudgement, type Judgement } from './judgement.ts';
import type { Night } from './night.ts';
import type { RunSummary } from '../run-summary.ts';
import type { UnreadableRun } from '../store.ts';

/** The result of one cell in one night. */
export const NightPoint = z.object({
  night: z.string(),
  startedAt: z.string(),
  /** The median stall of the measured runs; null if no run has a stall. */
  medianSeconds: z.number().nullable(),
  measuredRuns: z.int(),
  /** The worst verdict of the cell's runs; `not-run` if there were none. */
  verdict: z.enum(['pass', 'fail', 'unknown', 'not-run']),
  /** How the cell compared with its baseline. */
  judged: CellJudgement.shape.verdict.nullable(),
});
export type NightPoint = z.infer<typeof NightPoint>;

/** The data for all reports of a night. It is computed from the results folder alone. */
export interface NightReport {
  night: Night;
  judgement: Judgement;
  /** Runs of this night, in the order of the store, including infrastructure failures. */
  runs: readonly RunSummary[];
  /** Accepted runs that each cell was compared with, oldest first, by key. */
  history: ReadonlyMap<string, readonly RunSummary[]>;
  /** For each cell key, the results of up to 30 recent nights, oldest first and ending with this night. */
  trend: ReadonlyMap<string, readonly NightPoint[]>;
  /** The path of each run's page, relative to the night's page. */
  pages: ReadonlyMap<string, string>;
  /** Runs that were skipped because their records cannot be read. */
  unreadable: readonly UnreadableRun[];
}
