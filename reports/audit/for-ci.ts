import { catalogue } from '../../lab/own-cluster/audit/catalogue.ts';
import type { AuditFinding } from '../../lab/own-cluster/audit/finding.ts';

type Place = Pick<AuditFinding, 'file' | 'line'>;

/** Converts a place in the audited files to a place in the user's repository. */
export type Locate = (at: Place) => Place;

const textOf = ({ message, consequence, remedy }: AuditFinding): string =>
  `${message} ${consequence} ${remedy}`;

/**
 * Returns false for what CI reports leave out: a twin's stand-ins, what is taken on trust, and findings that
 * lab.yaml accepts.
 */
export const isOpen = ({ id, accepted }: AuditFinding): boolean =>
  id !== 'stand-in' && id !== 'taken-on-trust' && accepted === undefined;

export function sarifOf(all: readonly AuditFinding[], locate: Locate): unknown {
  const findings = all.filter(isOpen);
  const rules = [...new Set(findings.map(({ id }) => id))].map((id) => ({
    id,
    shortDescription: { text: catalogue[id].finds },
    fullDescription: { text: catalogue[id].reason },
    help: { text: `lab explain ${id}` },
  }));
  const results = findings.map((each) => {
    const { file, line } = locate(each);
    const artifactLocation = { uri: file.split('/').map(encodeURIComponent).join('/') };
    return {
      ruleId: each.id,
      level: each.severity === 'serious' ? 'error' : each.severity,
      message: { text: textOf(each) },
      locations: [{ physicalLocation: { artifactLocation, region: { startLine: line } } }],
    };
  });
  return {
    $schema: 'https://json.schemastore.org/sarif-2.1.0.json',
    version: '2.1.0',
    runs: [{ tool: { driver: { name: 'lab audit', rules } }, results }],
  };
}

/** Renders findings as GitHub Actions workflow commands, which annotate the lines of the files. */
export function annotationsOf(findings: readonly AuditFinding[], locate: Locate): string[] {
  const levels = { serious: 'error', warning: 'warning', note: 'notice' };
  return findings.filter(isOpen).map((each) => {
    const { file, line } = locate(each);
    return `::${levels[each.severity]} file=${file.replace(/[%\r\n:,]/g, encodeURIComponent)},line=${line},title=${each.id}::${textOf(each).replace(/[%\r\n]/g, encodeURIComponent)}`;
  });
}
