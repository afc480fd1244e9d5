import type { Check } from '../../check.ts';
import { databasesOf } from '../../results/clients/who-answered.ts';
import { overlapsOf } from '../../results/cluster/overlaps.ts';
import { maxStallIn, type RunRecord } from '../../results/record.ts';
import { clientsFollowed } from '../clients-followed.ts';
import { clientsResume } from '../clients-resume.ts';
import { failoverSeen } from '../failover-seen.ts';
import { lossWithinRpo } from '../loss-within-rpo.ts';
import { measurementSound } from '../measurement-sound.ts';
import { neverTwoActive } from '../never-two-active.ts';
import { notCutShort } from '../not-cut-short.ts';
import { onePrimary } from '../one-primary.ts';
import { stallWithinBudget } from '../stall-within-budget.ts';
import { isOfProject } from '../../results/measurement.ts';
import { faultsProven } from '../faults-proven.ts';
import { redundancyRestored } from '../redundancy-restored.ts';

/** Returns the checks of a measurement of a real cluster, besides those of every run. */
export function measurementChecks(record: RunRecord): Check[] {
  return [
    ...(record.measurement?.cutShortBy === undefined ? [] : [notCutShort]),
    // A proven fault that stalls nobody is a result. Without proof, it may have been no fault at all.
    isOfProject(record) ? faultsProven : failoverSeen,
    ...(record.final === null ? [] : [redundancyRestored]),
    ...(databasesOf(record).some(({ hosts }) => hosts.length > 1) ? [onePrimary] : []),
    ...(maxStallIn(record) === undefined ? [] : [stallWithinBudget]),
    ...(record.measurement?.rpoSeconds === undefined ? [] : [lossWithinRpo]),
    clientsResume,
    // A server that lab cannot reach may be active unseen, so this check could never pass.
    ...(overlapsOf(record.tenures).length > 0 ? [neverTwoActive] : []),
    clientsFollowed,
    measurementSound,
  ];
}
