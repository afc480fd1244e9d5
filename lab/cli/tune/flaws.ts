import { correctsAgents } from '../../../provisioners/twin/machines/corrections.ts';
import type { Change } from '../../campaigns/tune/subject.ts';
import type { AuditFinding } from '../../own-cluster/audit/finding.ts';
import { packagedBugs } from '../../own-cluster/packaged-bugs.ts';
import { placeText } from '../../own-cluster/source.ts';
import type { Flaw } from '../../results/tuning.ts';
import type { Settings } from '../../stack.ts';

/** Returns the serious findings and the warnings that lab.yaml does not accept. */
export function flawsAmong(findings: readonly AuditFinding[]): Flaw[] {
  return findings
    .filter(({ severity, accepted }) => severity !== 'note' && accepted === undefined)
    .map(({ id, severity, message, remedy, ...at }) => ({
      id,
      severity,
      place: placeText(at),
      message,
      remedy,
    }));
}

/**
 * Returns true if a finding on the patched files no longer holds. The audit sees neither the corrections that
 * come with the patch, nor a fence device that is quicker than usual.
 * @param settings of the twin of the patched files, which has just those corrections
 */
export function isDealtWith(
  { id, remedy }: AuditFinding,
  changes: readonly Change[],
  settings: Settings,
): boolean {
  if (id === 'fence-race') return changes.some(({ riskShowsIn }) => riskShowsIn === 'cut');
  const bug = Object.values(packagedBugs).find((each) => each.remedy === remedy);
  return bug !== undefined && correctsAgents(settings, bug);
}
