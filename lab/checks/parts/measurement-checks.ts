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
import { faultsProven } from '../faults-proven.ts';
import { redundancyRestored } from '../redundancy-restored.ts';
import { checkCatalogue } from './catalogue.ts';

/** True for a check of a user's own, as opposed to one that lab ships. */
export const isOwnCheck = ({ name }: { name: string }): boolean => !Object.hasOwn(checkCatalogue, name);

/**
 * Returns the checks of a run on a cluster that lab has no model of, besides those of every run.
 * @param ofScenario only the user's own checks are taken from these
 */
export function measurementChecks(record: RunRecord, ofScenario: readonly Check[] = []): Check[] {
  return [
    ...(record.measurement?.cutShortBy === undefined ? [] : [notCutShort]),
    // A proven fault that stalls nobody is a result. Without proof, it may have been no fault at all.
    record.kind === 'project' ? faultsProven : failoverSeen,
    ...(record.final === null ? [] : [redundancyRestored]),
    ...(databasesOf(record).some(({ hosts }) => hosts.length > 1) ? [onePrimary] : []),
    ...(maxStallIn(record) === undefined ? [] : [stallWithinBudget]),
    ...(record.measurement?.rpoSeconds === undefined ? [] : [lossWithinRpo]),
    clientsResume,
    // A server that lab cannot reach may be active unseen, so this check could never pass.
    ...(overlapsOf(record.tenures).length > 0 ? [neverTwoActive] : []),
    ...ofScenario.filter(isOwnCheck),
    clientsFollowed,
    measurementSound,
  ];
}
