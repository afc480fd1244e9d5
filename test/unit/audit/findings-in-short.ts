import type { AuditFinding } from '../../../lab/own-cluster/audit/finding.ts';

/** Returns the id and place of each finding, except for notes and for parts that the files lack. */
export function problemsAmong(findings: readonly AuditFinding[]): string[] {
  return findings
    .filter(({ id, severity }) => severity !== 'note' && id !== 'not-checked')
    .map(({ id, file, line }) => `${id} ${file}:${line}`);
}

/** Returns the id and place of each finding that is not a note, with a ! after the id of a serious one. */
export function verdictsAmong(findings: readonly AuditFinding[]): string[] {
  return findings
    .filter(({ severity }) => severity !== 'note')
    .map(({ id, severity, file, line }) => `${id}${severity === 'serious' ? '!' : ''} ${file}:${line}`);
}
