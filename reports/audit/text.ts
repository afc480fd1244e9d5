import { isGap, severities, type AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import { counted } from '../../lab/util/text/counted.ts';
import type { Row } from '../../lab/own-cluster/audit/summary.ts';
import { facts, group, indented, line, list, paragraph, section } from '../document/blocks.ts';
import type { Content } from '../document/model.ts';
import { terminalLines } from '../document/terminal.ts';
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

export function auditText(report: AuditReport, width: number): string {
  return terminalLines(auditDocument(report), { colour: false, width }).join('\n');
}

function auditDocument(report: AuditReport): Content {
  const { understood, manager, consequences, election = [], findings, firstRun } = report;
  const open = findings.filter(isOpen);
  const gaps = open.filter(isGap);
  const unused = open.filter(({ id }) => id === 'not-read');
  const problems = open.filter((each) => !isGap(each) && !unused.includes(each));
  const isPassed = gaps.length === 0 && !problems.some(({ severity }) => severity === 'serious');
  const accepted = findings
    .filter((each) => each.accepted !== undefined)
    .map((each) => ({ ...each, message: `${each.id}: ${each.accepted ?? ''}` }));
  const remediesForGaps = [...new Set(gaps.map(({ remedy }) => remedy))];
  return [
    section('Understood', indented(facts(understood))),
    section(`What ${manager} does if each of these fails`, indented(facts(consequences))),
    section('What keepalived does if each of these fails', indented(facts(election))),
    problems.map(problemSection),
    section('Accepted in lab.yaml', findingList(accepted)),
    section('Not used', findingList(unused)),
    standInSection(findings),
    section('Not checked', [findingList(gaps), indented(remediesForGaps.map(hint))]),
    group([
      line(tallyOf(problems, gaps)),
      firstRun !== undefined && line(`To measure a failover: ${firstRun}`),
    ]),
    isPassed && trustSection(findings),
  ];
}

const hint = (remedy: string): Content => paragraph(remedy, { lead: 'hint: ' });

function problemSection(problem: AuditFinding): Content {
  const { id, severity, file, message, consequence, remedy, command } = problem;
  return section(
    `${file}:${problem.line}: ${severity}: ${id}`,
    indented([
      paragraph(`${message} ${consequence}`),
      hint(remedy),
      command !== undefined && line(`see it: ${command}`),
    ]),
  );
}

/** @param omitted counts the findings that are left out, e.g. `2 usual stand-ins` */
function findingList(findings: readonly AuditFinding[], omitted: string | false = false): Content {
  const items = findings.map((each) => `${each.message} (${each.file}:${each.line})`);
  return list(omitted === false ? items : [...items, `${omitted}; see --json.`], { marker: 'dash' });
}

function standInSection(findings: readonly AuditFinding[]): Content {
  const standIns = findings.filter(({ id }) => id === 'stand-in');
  const important = standIns.filter(({ isRoutine }) => isRoutine !== true);
  const usual = standIns.length - important.length;
  return section(
    'Stand-ins of the twin',
    findingList(important, usual > 0 && counted(usual, 'usual stand-in')),
  );
}

function trustSection(findings: readonly AuditFinding[]): Content {
  const trusted = findings.filter(({ id, accepted }) => id === 'taken-on-trust' && accepted === undefined);
  const more = trusted.length - maxTrusted;
  const omitted = more > 0 && counted(more, 'further assumption');
  return section('Taken on trust', findingList(trusted.slice(0, maxTrusted), omitted));
}

function tallyOf(problems: readonly AuditFinding[], gaps: readonly AuditFinding[]): string {
  const countOf = (severity: string): number => problems.filter((each) => each.severity === severity).length;
  const counts = severities
    .map((name) => counted(countOf(name), name === 'serious' ? 'serious finding' : name))
    .join(', ');
  if (gaps.length === 0) return counts;
  return `Incomplete: ${counted(gaps.length, 'part')} could not be checked. In the rest: ${counts}`;
}
