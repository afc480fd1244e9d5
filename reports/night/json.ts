import { z } from 'zod';
import { CellJudgement, Judgement } from '../../lab/results/nights/judgement.ts';
import { KnownFailure } from '../../lab/results/nights/known-failure.ts';
import { Night, NightCell } from '../../lab/results/nights/night.ts';
import { NightPoint, type NightReport } from '../../lab/results/nights/night-report.ts';
import { Verdict } from '../../lab/results/record.ts';
import { RunSummary } from '../../lab/results/run-summary.ts';
import { nightView } from './view.ts';
import { jsonEscape } from '../shared/html.ts';

const schema = 1;

/**
 * `report.json`, and the output of `lab nightly --json`. `schema` changes only if a field is removed or
 * changes its meaning.
 */
export const NightDocument = z.object({
  schema: z.literal(schema),
  kind: z.literal('lab-night'),
  night: Night.omit({ cells: true, attempts: true, leftOut: true }),
  judgement: Judgement.omit({ cells: true }),
  /** The known failures of all cells. */
  knownFailures: z.array(KnownFailure.extend({ cell: z.string() })),
  cells: z.array(
    z.object({
      cell: NightCell,
      judgement: CellJudgement,
      /** Median stalls; null if nothing was measured. */
      medianSeconds: z.number().nullable(),
      beforeSeconds: z.number().nullable(),
      /** Verdicts of the measured runs. */
      verdicts: z.object({ pass: z.int(), fail: z.int(), unknown: z.int() }),
      runs: z.array(
        z.object({
          run: z.string(),
          repeat: z.int(),
          attempt: z.int(),
          outcome: z.enum(['measured', 'infrastructure']),
          verdict: Verdict,
          /** Relative to the folder of the night. */
          page: z.string().nullable(),
          /** null if the record cannot be read. */
          summary: RunSummary.nullable(),
        }),
      ),
      /** Ids of the accepted runs that the cell was compared with, oldest first. */
      history: z.array(z.string()),
      /** The last nights, oldest first, this one last. */
      trend: z.array(NightPoint),
      leftOut: z.array(z.object({ repeats: z.int(), why: z.string() })),
    }),
  ),
  /** Records that cannot be read, and cells whose shard is missing. */
  setAside: z.array(z.object({ run: z.string(), problem: z.string() })),
});
export type NightDocument = z.infer<typeof NightDocument>;

/** Renders the document, with escapes for characters that could control a terminal. */
export function renderNightJson(report: NightReport): string {
  const { cells: _cells, attempts: _attempts, leftOut: _leftOut, ...night } = report.night;
  const { cells: _judged, ...judgement } = report.judgement;
  const document: NightDocument = {
    schema,
    kind: 'lab-night',
    night,
    judgement,
    knownFailures: report.judgement.cells.flatMap(({ cell, knownFailures }) =>
      knownFailures.map((failure) => ({ cell, ...failure })),
    ),
    cells: nightView(report).cells.map((each) => ({
      cell: each.cell,
      judgement: each.judged,
      medianSeconds: each.medianSeconds,
      beforeSeconds: each.beforeSeconds,
      verdicts: each.verdicts,
      runs: each.runs.map(({ attempt: { run, repeat, attempt, outcome }, verdict, page, summary }) => ({
        run,
        repeat,
        attempt,
        outcome,
        verdict,
        page,
        summary,
      })),
      history: each.history.map(({ id }) => id),
      trend: [...each.trend],
      leftOut: [...each.leftOut],
    })),
    setAside: [...report.unreadable],
  };
  return `${JSON.stringify(document, null, 2).replace(/[\u007f-\u009f\u2028\u2029]|\p{Bidi_Control}/gu, jsonEscape)}\n`;
}
