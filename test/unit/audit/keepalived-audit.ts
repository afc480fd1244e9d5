import { audit } from '../../../lab/own-cluster/audit/audit.ts';
import { electionOutcomes } from '../../../lab/own-cluster/audit/vrrp/outcomes.ts';
import { collect } from '../../../lab/own-cluster/input/collect.ts';
import { readCluster } from '../../../lab/own-cluster/read/read-cluster.ts';
import { folderWith, type Files } from '../../own-clusters/files.ts';
import { expectOneSeverity } from './severity.ts';
import { storedTools } from './stored-tools.ts';

/** Returns functions that audit files without planning a twin, with the answers stored under this name. */
export function keepalivedAudit(suite: Mocha.Suite, name: string) {
  const tools = storedTools(suite, name);
  const clusterOf = async (files: Files) => await readCluster(await collect(folderWith(files)), tools);

  async function findingsOf(files: Files) {
    const findings = audit(await clusterOf(files));
    expectOneSeverity(findings);
    return findings;
  }

  /** Returns the severity, id, place and text of each finding that is not a note. */
  async function verdictsOf(files: Files): Promise<string[]> {
    return (await findingsOf(files))
      .filter(({ severity }) => severity !== 'note')
      .map(({ severity, id, file, line, message, consequence }) => {
        const text = id === 'not-checked' ? message : `${message} ${consequence}`;
        return `${severity} ${id} ${file}:${line}: ${text}`;
      });
  }

  const rowsOf = async (files: Files) =>
    electionOutcomes(await clusterOf(files)).map((row) => row.join(': '));

  return { clusterOf, findingsOf, verdictsOf, rowsOf };
}
