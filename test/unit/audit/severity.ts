import { expect } from 'chai';
import { isGap, type AuditFinding } from '../../../lab/own-cluster/audit/finding.ts';

/** Nothing runs, nothing takes over, or writes are lost. */
const grave =
  /\b(?:(?:are|be) lost|loses them|lose writes|discard|destroys?|old (?:or half-copied )?data|both servers write|nothing takes over|nothing that waits|stays down|does not start|starts no resource|refuses to start|shuts down|no quorum|loses quorum)\b/i;
/** What the files do not show, and the harm depends on. */
const reservation = /\b(?:unless|may)\b/i;
/** Clients wait, or lose a lock, but the service and its data remain. */
const lesser =
  /^(?:fails-back|fence-race|unwatched|waits-for-lease|state-stays-behind|server-scope|one-link|racy-unfencing)$/;

const seen = new Map<string, AuditFinding>();

/** Checks the one rule for severity. Every audit of the suites passes through here. */
export function expectOneSeverity(findings: readonly AuditFinding[]): void {
  // What follows from an absence is not certain if a part was not read.
  const isComplete = !findings.some(isGap);
  for (const each of findings.filter((one) => !isGap(one))) {
    const { id, severity, consequence } = each;
    const what = `the severity of ${id}: ${consequence}`;
    if (lesser.test(id)) expect(severity, what).to.not.equal('serious');
    if (!isComplete || reservation.test(consequence)) continue;
    if (grave.test(consequence)) expect(severity, what).to.equal('serious');
    const earlier = seen.get(consequence) ?? each;
    seen.set(consequence, earlier);
    expect(severity, `${what}, as for ${earlier.id}`).to.equal(earlier.severity);
  }
}
