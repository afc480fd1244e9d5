import type { AuditFinding } from '../../own-cluster/audit/finding.ts';
import { placeText } from '../../own-cluster/source.ts';
import type { Flaw } from '../../results/tuning.ts';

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
