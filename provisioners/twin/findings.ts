import type { Answers } from '../../lab/own-cluster/audit/ask/answers.ts';
import { audit } from '../../lab/own-cluster/audit/audit.ts';
import type { AuditFinding } from '../../lab/own-cluster/audit/finding.ts';
import type { OwnCluster } from '../../lab/own-cluster/cluster.ts';
import { editedCluster } from '../../lab/own-cluster/patch/edits/edited-cluster.ts';
import { editsOfSettings } from '../../lab/own-cluster/patch/edits/setting-edits.ts';
import { uniformSettings } from '../../lab/results/as-written.ts';
import type { KeptFinding } from '../../lab/results/cluster/twin-facts.ts';
import type { Setting, Settings } from '../../lab/stack.ts';
import { serverNamed, type Servers } from './layout/servers.ts';

/** Asks the programs of Pacemaker and Corosync about each configuration of a cluster. */
export type AskTools = (cluster: OwnCluster) => Promise<Answers[]>;

interface Audits {
  /** Audits the cluster with these settings, unless that is done already. */
  run: (values: Settings) => Promise<void>;
  /** Returns undefined until `run` has finished with the same settings. */
  findingsWith: (values: Settings) => AuditFinding[] | undefined;
}

/** Settings that make the same edits share one audit. If the tools fail, it does without their answers. */
export function auditsOf(cluster: OwnCluster, askTools: AskTools | undefined): Audits {
  const started = new Map<string, Promise<void>>();
  const finished = new Map<string, AuditFinding[]>();
  const keyOf = (values: Settings): string =>
    JSON.stringify(cluster.configurations.map((each) => editsOfSettings(each, uniformSettings(values))));
  const auditWith = async (values: Settings): Promise<void> => {
    const edited = editedCluster(cluster, uniformSettings(values));
    const answers = await askTools?.(edited).catch(() => undefined);
    finished.set(keyOf(values), audit(edited, answers ?? []));
  };
  return {
    run: (values) => started.getOrInsertComputed(keyOf(values), () => auditWith(values)),
    findingsWith: (values) => finished.get(keyOf(values)),
  };
}

const aboutServers = ['no-fencing', 'fence-delay-eats-timeout', 'no-takeover'];

/**
 * Returns the findings that a run of the twin can confirm, as its record keeps them. If one names the part that must
 * fail, a scenario of the user's may do that.
 */
export function keptFindings(
  findings: readonly AuditFinding[],
  servers: Servers,
  settings: readonly Setting[],
): KeptFinding[] {
  const exists = (assignment: string): boolean =>
    settings.some(({ name }) => assignment.startsWith(`${name}=`));
  const machineName = (name: string): string => serverNamed(servers, name)?.node ?? name;
  return findings
    .filter(({ isNotReproducedByTwin, about }) => isNotReproducedByTwin !== true || about !== undefined)
    .map(({ id, file, line, message, remedy, about, set }) => ({
      id,
      file,
      line,
      message,
      remedy,
      ...(about && { about: aboutServers.includes(id) ? about.map(machineName) : about }),
      ...(set?.every(exists) && { set }),
    }));
}
