// Decides which findings of the audit have a remedy that is safe without knowing more than the files.
import { catalogue, type FindingId } from '../audit/catalogue.ts';
import type { AuditFinding } from '../audit/finding.ts';
import type { Configuration, OwnCluster } from '../cluster.ts';
import { isBelow, isInPlainClone, kindOf, movingWith, resourcesOf, startedBefore } from '../resources.ts';
import { valueOf } from '../source.ts';
import { isOlderThan } from '../versions.ts';
import { addressLastEdits } from './address-last.ts';
import { assignmentOf, type FileChange } from './change.ts';
import { unrestartableServers } from './corrections/needed.ts';
import { dopdEdits } from './dopd.ts';
import { wakeClients } from './portblock.ts';
import { tunablesOf } from './edits/tunables.ts';

interface Case {
  finding: AuditFinding;
  /** All findings, including the accepted ones. */
  findings: readonly AuditFinding[];
  cluster: OwnCluster;
  configuration: Configuration;
  /** The first setting of the finding's `set`: the part before its last dot, and its value. */
  owner: string;
  value: string;
}

/** Without `set` and `recipe`, the finding's `set` makes the change. Undefined if there is no safe remedy. */
type Remedy = (found: Case) => FileChange | undefined;

const remedies: Partial<Record<FindingId, Remedy>> = {
  'state-stays-behind': shareNfsState,
  'server-scope': ({ owner, configuration }) =>
    unrestartableServers(configuration).length > 0
      ? undefined
      : { change: `let ${owner} report one server scope on all servers` },
  'waits-for-lease': stopWithoutLease,
  'address-before-export': protectClients,
  'address-before-lun': protectClients,
  'stale-takeover': fenceReplica,
  'handler-never-called': fenceReplica,
  'policy-without-handler': fenceReplica,
  'never-unfenced': fenceReplica,
  'async-replication': ({ findings }) =>
    // The setting changes every resource, also one whose peer is a remote backup or that the user has accepted.
    findings.every(
      (each) => each.id !== 'async-replication' || (each.severity === 'serious' && !each.accepted),
    )
      ? { change: 'replicate with protocol C', risk: "every write waits for the peer's disk" }
      : undefined,
  'discards-writes': () => ({
    change: 'let DRBD discard no writes after a split brain',
    risk: 'an operator must resolve such a split brain, and replication stops until then',
  }),
  'boots-alone': () => ({
    change: 'let DRBD wait for its peer at boot',
    risk: 'a server that boots alone waits until its peer or an operator arrives',
  }),
  'fence-delay-eats-timeout': () => ({
    change: 'make the fencing timeout longer than the delay',
    risk: 'a fence device that hangs is given up later',
  }),
  'fence-race': ({ owner, value }) => ({
    change: `delay fencing through ${owner}, so that one server wins a race`,
    risk: `when that server dies, the takeover waits for the delay (${value})`,
  }),
  'ignores-quorum': ({ findings }) =>
    findings.some(({ id }) => id === 'votes')
      ? undefined
      : {
          change: 'let Pacemaker respect quorum',
          risk: 'a server without quorum does not run the service, also if it boots alone',
        },
  'fails-back': stayAfterFailover,
  unwatched: addMonitor,
};

/**
 * Returns a change for each finding with a safe remedy that lab can write, and the serious findings and warnings
 * that remain. Accepted findings are in neither list.
 */
export function remediesOf(
  cluster: OwnCluster,
  findings: AuditFinding[],
): { changes: FileChange[]; remaining: AuditFinding[] } {
  const changes: FileChange[] = [];
  const remaining: AuditFinding[] = [];
  for (const finding of findings.filter(({ accepted }) => accepted === undefined)) {
    const change = changeFor(finding, findings, cluster);
    if (change === undefined) {
      if (finding.severity !== 'note') remaining.push(finding);
    } else if (!changes.some((other) => includes(other, change))) changes.push(change);
  }
  return { changes, remaining };
}

/** Returns true if a change already makes all edits of another one. */
function includes(change: FileChange, other: FileChange): boolean {
  if (other.recipe !== undefined) return JSON.stringify(other.recipe) === JSON.stringify(change.recipe);
  return (other.set ?? []).every((each) => change.set?.includes(each));
}

function changeFor(
  finding: AuditFinding,
  findings: readonly AuditFinding[],
  cluster: OwnCluster,
): FileChange | undefined {
  const [configuration] = cluster.configurations;
  const [name, value] = assignmentOf(finding.set?.[0] ?? '');
  const owner = name.replace(/\.(?:monitor\.)?[^.]*$/, '');
  const remedy = remedies[finding.id]?.({ finding, findings, cluster, configuration, owner, value });
  if (remedy === undefined) return undefined;
  const { source } = catalogue[finding.id];
  const change = { ...(source && { source }), ...remedy, reason: finding.consequence, finding: finding.id };
  if (remedy.recipe !== undefined) return change;
  const { set = [] } = finding;
  const isValid = ([name, text]: [string, string]): boolean =>
    tunablesOf(configuration).get(name)?.setting.schema.safeParse(text).success === true;
  return set.length > 0 && set.map(assignmentOf).every(isValid) ? { ...change, set } : undefined;
}

function shareNfsState({ configuration, owner, value: folder }: Case): FileChange | undefined {
  if (unrestartableServers(configuration).length > 0) return undefined;
  const server = resourcesOf(configuration, 'nfs').find(({ id }) => id === owner);
  const isMountedFirst = (server ? startedBefore(configuration, server) : []).some(
    (each) => kindOf(each) === 'filesystem' && isBelow(folder, valueOf(each.params, 'directory')),
  );
  // Each of several servers on one machine would mount its own folder on /var/lib/nfs.
  if (!isMountedFirst || resourcesOf(configuration, 'nfs').length > 1) return undefined;
  return { change: "keep NFS's state on the shared disk" };
}

/** The wait is needless only if the NFS server stops, and so closes its files, before the disk is unmounted. */
function stopWithoutLease({ configuration, owner }: Case): FileChange | undefined {
  const share = resourcesOf(configuration, 'export').find(({ id }) => id === owner);
  if (share === undefined) return undefined;
  const service = movingWith(configuration, share);
  const server = service.find((each) => kindOf(each) === 'nfs' && !isInPlainClone(each));
  if (server === undefined) return undefined;
  const mounts = service.filter((each) => kindOf(each) === 'filesystem');
  const before = startedBefore(configuration, server);
  if (mounts.length === 0 || !mounts.every((each) => before.includes(each))) return undefined;
  return { change: `stop ${owner} without waiting for the lease` };
}

/** Starts the address last, or else keeps its port closed until the service runs. */
function protectClients({ finding, cluster, configuration }: Case): FileChange | undefined {
  const address = finding.earlyAddress;
  // With a note, the service has another address, and this one may be early on purpose.
  if (address === undefined || finding.severity === 'note') return undefined;
  if (addressLastEdits(configuration, address) !== undefined)
    return { change: `start the address ${address} last`, recipe: { kind: 'address-last', address } };
  return wakeClients(cluster).find(
    ({ recipe }) => recipe?.kind === 'portblock' && recipe.address === address,
  );
}

function fenceReplica({ finding, configuration }: Case): FileChange | undefined {
  // A finding is less than serious if a missing file or a script of the user may do the job already.
  if (finding.severity !== 'serious' || isOlderThan(configuration, 'DRBD', '8.4.7')) return undefined;
  const risk = 'a server whose data is old does not take over, even if the other one is lost for good';
  if (configuration.cib === undefined)
    return (
      dopdEdits(configuration) && {
        change: 'mark an old replica as outdated with dopd',
        risk,
        recipe: { kind: 'dopd' },
      }
    );
  // The settings change every resource, so none may have a policy or a handler of its own.
  const resources = configuration.drbd?.resources ?? [];
  const promoted = resourcesOf(configuration, 'drbd').filter(({ agent }) => agent === 'ocf:linbit:drbd');
  const canTakeHandlers = resources.every(
    ({ name, options }) =>
      promoted.some(({ params }) => valueOf(params, 'drbd_resource') === name) &&
      ['fence-peer', 'unfence-peer'].every((each) =>
        /crm-(?:un)?fence-peer|^$/.test(valueOf(options, each) ?? ''),
      ),
  );
  const setsPolicy = finding.set?.some((each) => each.startsWith('drbd.fencing=')) === true;
  const hasPolicy = resources.some(
    ({ options }) => (valueOf(options, 'fencing') ?? 'dont-care') !== 'dont-care',
  );
  if (!canTakeHandlers || (setsPolicy && hasPolicy)) return undefined;
  if (setsPolicy) return { change: 'let DRBD ban a replica with old data', risk };
  return {
    change:
      finding.id === 'never-unfenced'
        ? 'let DRBD lift its ban after a resync'
        : "add DRBD's handlers for Pacemaker",
  };
}

function stayAfterFailover({ configuration, value }: Case): FileChange | undefined {
  // Stickiness could outweigh the scores that move the service away from a server without a network. An
  // infinite score is a decision of the user's, or is left from a manual move.
  const hasPing = configuration.cib !== undefined && resourcesOf(configuration, 'ping').length > 0;
  if (hasPing || value === 'INFINITY') return undefined;
  return {
    change: 'leave the service where it is when a server returns',
    risk: 'an operator must move it back to its usual server',
  };
}

/** The monitors of web servers and databases need a status page or an account, which the user may not have. */
function addMonitor({ configuration, owner }: Case): FileChange | undefined {
  const resource = resourcesOf(configuration).find(({ id }) => id === owner);
  if (resource === undefined) return undefined;
  const isPlain =
    ['nfs', 'export', 'target', 'lun'].includes(kindOf(resource)) || resource.agent.startsWith('systemd:');
  if (!isPlain) return undefined;
  return { change: `monitor ${owner}`, risk: `Pacemaker restarts ${owner} if a monitor fails or times out` };
}
