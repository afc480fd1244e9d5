import { catalogue, type FindingId } from '../../lab/own-cluster/audit/catalogue.ts';
import { isGap, severities, type AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import { counted } from '../../lab/util/text/counted.ts';
import { hanging } from '../shared/terminal-text.ts';
import type { Row } from '../../lab/own-cluster/audit/summary.ts';
import { isOpen } from './for-ci.ts';

export interface AuditReport {
  understood: readonly Row[]; // A summary of the cluster, as lab read it from the files.
  manager: string;
  consequences: readonly Row[]; // What that cluster manager does after each kind of failure.
  election?: readonly Row[]; // What keepalived does.
  findings: readonly AuditFinding[];
  /** The command that runs a scenario on the twin; undefined without a twin. */
  firstRun: string | undefined;
}

const maxTrusted = 6;

const omitted = (count: number, noun: string): string[] =>
  count > 0 ? [`  - ${counted(count, noun)}; see --json.`] : [];

export function auditText(
  { understood, manager, consequences, election = [], findings, firstRun }: AuditReport,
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
  const gaps = open.filter(isGap);
  const unused = open.filter(({ id }) => id === 'not-read');
  const problems = open.filter((each) => !isGap(each) && !unused.includes(each));
  const accepted = findings.filter((each) => each.accepted !== undefined);
  const standIns = findings.filter(({ id }) => id === 'stand-in');
  const important = standIns.filter(({ isRoutine }) => isRoutine !== true);
  const standInLines = [...list(important), ...omitted(standIns.length - important.length, 'usual stand-in')];
  const countOf = (severity: string): number => problems.filter((each) => each.severity === severity).length;
  const counts = severities
    .map((name) => counted(countOf(name), name === 'serious' ? 'serious finding' : name))
    .join(', ');
  const isPassed = gaps.length === 0 && countOf('serious') === 0;
  const trusted = findings.filter(
    ({ id, accepted: reason }) => id === 'taken-on-trust' && reason === undefined,
  );
  const trustLines = [
    ...list(trusted.slice(0, maxTrusted)),
    ...omitted(trusted.length - maxTrusted, 'further assumption'),
  ];
  return [
    ...block('Understood', table(understood)),
    ...block(`What ${manager} does if each of these fails`, table(consequences)),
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
    ...block('Not used', list(unused)),
    ...block('Stand-ins of the twin', standInLines),
    ...block('Not checked', [...list(gaps), ...[...new Set(gaps.map(({ remedy }) => remedy))].flatMap(hint)]),
    gaps.length === 0
      ? counts
      : `Incomplete: ${counted(gaps.length, 'part')} could not be checked. In the rest: ${counts}`,
    ...(firstRun === undefined ? [] : [`To measure a failover: ${firstRun}`]),
    ...(isPassed && trusted.length > 0 ? ['', 'Taken on trust', ...trustLines] : []),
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
