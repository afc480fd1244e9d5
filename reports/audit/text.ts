import { catalogue, type FindingId } from '../../lab/own-cluster/audit/catalogue.ts';
import { isGap, severities, type AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import { counted } from '../../lab/util/counted.ts';
import { hanging } from '../shared/terminal-text.ts';
import type { Row } from '../../lab/own-cluster/audit/summary.ts';
import { isOpen } from './for-ci.ts';

export interface AuditReport {
  understood: readonly Row[]; // A summary of the cluster, as lab read it from the files.
  consequences: readonly Row[]; // What Pacemaker does after each kind of failure.
  election?: readonly Row[]; // What keepalived does.
  findings: readonly AuditFinding[];
  /** The command that runs a scenario on the twin; undefined without a twin. */
  firstRun: string | undefined;
}

export function auditText(
  { understood, consequences, election = [], findings, firstRun }: AuditReport,
  width: number,
): string {
  const block = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : [title, ...lines, ''];
  const table = (rows: readonly Row[]): string[] => {
    const widest = Math.max(...rows.map(([label]) => label.length));
    return rows.flatMap(([label, text]) => hanging(`  ${label.padEnd(widest)}  `, text, width));
  };
  const list = (some: readonly AuditFinding[], text = (each: AuditFinding) => each.message): string[] =>
    some.flatMap((each) => hanging('  - ', `${text(each)} (${each.file}:${each.line})`, width));
  const hint = (remedy: string): string[] => hanging('  hint: ', remedy, width);
  const open = findings.filter(isOpen);
  const [gaps, problems] = [open.filter(isGap), open.filter((each) => !isGap(each))];
  const accepted = findings.filter((each) => each.accepted !== undefined);
  const standIns = findings.filter(({ id }) => id === 'stand-in');
  const countOf = (severity: string): number => problems.filter((each) => each.severity === severity).length;
  const counts = severities
    .map((name) => counted(countOf(name), name === 'serious' ? 'serious finding' : name))
    .join(', ');
  return [
    ...block('Understood', table(understood)),
    ...block('What Pacemaker does if each of these fails', table(consequences)),
    ...block('What keepalived does if each of these fails', table(election)),
    ...problems.flatMap(({ id, severity, file, line, message, consequence, remedy, command }) => [
      `${file}:${line}: ${severity}: ${id}`,
      ...hanging('  ', `${message} ${consequence}`, width),
      ...hint(remedy),
      ...(command === undefined ? [] : [`  see it: ${command}`]),
      '',
    ]),
    ...block(
      'Accepted in lab.yaml',
      list(accepted, (each) => `${each.id}: ${each.accepted ?? ''}`),
    ),
    ...block('Stand-ins of the twin', list(standIns)),
    ...block('Not checked', [...list(gaps), ...[...new Set(gaps.map(({ remedy }) => remedy))].flatMap(hint)]),
    gaps.length === 0
      ? counts
      : `Incomplete: ${counted(gaps.length, 'part')} could not be checked. In the rest: ${counts}`,
    ...(firstRun === undefined ? [] : [`To measure a failover: ${firstRun}`]),
  ].join('\n');
}

/** What `lab explain <id>` prints. */
export function ruleText(id: FindingId, width: number): string {
  const { finds, scenario, source } = catalogue[id];
  return [
    ...hanging(`${id}: `, finds, width),
    ...(source === undefined ? [] : hanging('  source:  ', source, width)),
    ...(scenario === undefined ? [] : [`  see it:  lab scenario ${scenario} --stack ./my-cluster`]),
    `  accept:  in lab.yaml, accept: [{ id: ${id}, reason: ... }]`,
  ].join('\n');
}
