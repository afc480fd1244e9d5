import { z } from 'zod';
import { AcceptedRuns, Baseline } from '../../results/nights/baseline.ts';

/** Version 1 did not record which runs a person had accepted. */
const OlderAcceptedRuns = AcceptedRuns.omit({ byHand: true }).extend({
  automaticLosses: z.array(z.string()).optional(),
});
type OlderAcceptedRuns = z.infer<typeof OlderAcceptedRuns>;

export const OlderBaseline = z.strictObject({
  schema: z.literal(1),
  cells: z.record(z.string(), z.record(z.string(), OlderAcceptedRuns)),
});
type OlderBaseline = z.infer<typeof OlderBaseline>;

const StoredBaseline = z.discriminatedUnion('schema', [Baseline, OlderBaseline]);

/** Reads a baseline.json of any version. @throws ZodError if it is not valid */
export async function baselineOf(
  json: unknown,
  regressedRuns: () => Promise<ReadonlySet<string>>,
): Promise<Baseline> {
  const stored = StoredBaseline.parse(json);
  return stored.schema === 1 ? migratedBaseline(stored, await regressedRuns()) : stored;
}

/**
 * Converts a baseline of version 1. A run counts as accepted by hand only if there is proof: it belongs to the
 * cell's last acceptance, which was by hand, or it showed a regression, which was never accepted
 * automatically.
 * @param regressedRuns the runs that the stored judgements name in a regression
 */
function migratedBaseline(older: OlderBaseline, regressedRuns: ReadonlySet<string>): Baseline {
  const cells: Baseline['cells'] = {};
  for (const [cell, byHostClass] of Object.entries(older.cells)) {
    const entries = Object.entries(byHostClass);
    cells[cell] = Object.fromEntries(entries.map(([host, each]) => [host, migrated(each, regressedRuns)]));
  }
  return { schema: 2, cells };
}

function migrated(
  { runs, anchor, last }: OlderAcceptedRuns,
  regressedRuns: ReadonlySet<string>,
): AcceptedRuns {
  const lastByHand = last.by === 'hand' ? anchor : [];
  const all = [...new Set([...anchor, ...runs])];
  const byHand = all.filter((id) => lastByHand.includes(id) || regressedRuns.has(id));
  return { runs, anchor, byHand, last };
}
