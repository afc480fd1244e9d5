// Commands of lab, as a user would type them.
import { expect } from 'chai';
import type { AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import { problemsAmong, verdictsAmong } from '../unit/audit/findings-in-short.ts';
import { expectOneSeverity } from '../unit/audit/severity.ts';
import { runLab } from '../unit/cli/run-lab.ts';
import { folderWith, workFolder } from './files.ts';

/** In this process, with the real tools. */
export const typed = (...words: string[]) => runLab(workFolder, words, process.env);

/** Also checks the exit code, and the severity of each finding. */
export async function findingsOf(path: string, ...more: string[]): Promise<AuditFinding[]> {
  const { code, stdout, stderr } = await typed('audit', path, '--json', ...more);
  expect(code, stderr).to.be.oneOf([0, 1, 2]);
  const findings = JSON.parse(stdout) as AuditFinding[];
  const open = findings.filter(({ accepted }) => accepted === undefined);
  const isOpen = open.some(({ id }) => ['not-checked', 'placeholder'].includes(id));
  expect(code).to.equal(open.some(({ severity }) => severity === 'serious') ? 1 : isOpen ? 2 : 0);
  expectOneSeverity(findings);
  return findings;
}

export async function problemsOf(path: string, ...more: string[]): Promise<string[]> {
  return problemsAmong(await findingsOf(path, ...more));
}

export async function verdictsOf(files: Record<string, string | Buffer>): Promise<string[]> {
  return verdictsAmong(await findingsOf(folderWith(files)));
}
