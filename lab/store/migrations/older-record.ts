import { z } from 'zod';
import { Inspection, Inspections, OutageInspection } from '../../results/cluster/inspection.ts';
import { TwinFacts } from '../../results/cluster/twin-facts.ts';
import { ClientResult, RunRecord } from '../../results/record.ts';

export const OlderInspections = Inspections.extend({
  healthy: Inspection.partial({ notKnown: true }).nullable(),
  outages: z.array(OutageInspection.partial({ notKnown: true })),
});
export type OlderInspections = z.infer<typeof OlderInspections>;

/** A record while it is migrated. It has today's fields, but may lack those that version 20 made required. */
export const OlderRecord = RunRecord.extend({
  twin: TwinFacts.partial({ timers: true, statements: true, definitions: true }).optional(),
  clients: z.array(ClientResult.partial({ workload: true })),
  inspections: OlderInspections.optional(),
});
export type OlderRecord = z.infer<typeof OlderRecord>;
