import { dirname } from 'node:path';
import { auditCluster } from '../../../lab/cli/audit/audit-cluster.ts';
import { parseConfig } from '../../../lab/cli/labs/config.ts';
import { printable, type AuditFinding } from '../../../lab/own-cluster/audit/finding.ts';
import { failureOutcomes } from '../../../lab/own-cluster/audit/outcomes.ts';
import { clusterSummary } from '../../../lab/own-cluster/audit/summary.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { folderWith, type Files } from '../../own-clusters/files.ts';
import { problemsAmong, verdictsAmong } from './findings-in-short.ts';
import { expectOneSeverity } from './severity.ts';
import { storedTools } from './stored-tools.ts';

/**
 * Returns functions that audit files as `lab audit` does, with the answers of the tools that are stored under
 * this name.
 */
export function auditWithStoredAnswers(suite: Mocha.Suite, name: string) {
  const tools = storedTools(suite, name);

  async function auditOf(files: Files) {
    const path = folderWith(files);
    const cluster = await readCluster(await collect(path), tools);
    const own = files['lab.yaml'] === undefined ? undefined : parseConfig(files['lab.yaml']);
    const opened = { cluster, own, config: parseConfig(''), tools };
    const { findings, answers } = await auditCluster(opened, {
      path,
      cwd: dirname(path),
      stackArguments: [path],
    });
    expectOneSeverity(findings);
    const [configuration] = cluster.configurations;
    return {
      findings,
      understood: clusterSummary(cluster, answers[0] ?? {}),
      consequences: failureOutcomes(configuration, answers[0] ?? {}, findings),
    };
  }

  const findingsOf = async (files: Files): Promise<AuditFinding[]> =>
    (await auditOf(files)).findings.map(printable);

  return {
    tools,
    auditOf,
    findingsOf,
    problemsOf: async (files: Files) => problemsAmong(await findingsOf(files)),
    verdictsOf: async (files: Files) => verdictsAmong(await findingsOf(files)),
  };
}
