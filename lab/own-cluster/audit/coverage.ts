import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { startsPacemaker, wordsOf } from '../model/heartbeat.ts';
import { include } from '../formats/keepalived/includes.ts';
import { collectHint } from '../input/no-configuration.ts';
import { exportsOf, kindOf, managerOf, resourcesOf, scriptedBy, starts } from '../resources.ts';
import { clusterKinds, firstLineOf, valueOf, type Line } from '../source.ts';
import { listed } from '../../util/text/counted.ts';
import { asSentence } from '../../util/text/sentence.ts';
import { isWitness } from '../nodes.ts';
import { finding, type AuditFinding, type Rule } from './finding.ts';
import { deviceOf, isDrbdDevice, drbdResourceName } from './data/devices.ts';
import { selfReplicating, unreadScriptsAmong } from './data/keeps-data.ts';
import { replicationModeOf } from './data/own-replication.ts';
import { dataGapsOf, hasStorage } from './data/unknown-data.ts';
import { serviceGapsOf } from './data/unread-files.ts';
import { unpromotedUsers } from './storage.ts';
import { idleSources } from './unused-files.ts';
import { managerFactsOf } from '../managers.ts';

const addFilesRemedy = `Add the missing files; ${collectHint}.`;
const addByHandRemedy = "'lab collect' did not copy this. If the servers have it, add it to the folder.";
const simulationRemedy =
  "On a server, 'crm_simulate --live-check --simulate --node-fail <node>' shows what Pacemaker would do.";
const replicationRemedy = 'Check that it replicates synchronously, and then accept this line in lab.yaml.';

function notChecked({ text, at }: Line, remedy: string): AuditFinding {
  return finding('not-checked', 'warning', at, {
    message: asSentence(text),
    consequence: 'The audit may have missed problems there.',
    remedy,
  });
}

export function unparsedParts(cluster: OwnCluster): AuditFinding[] {
  const { unread, unchecked } = cluster;
  const idleFiles = new Set(idleSources(cluster).map(({ file }) => file));
  const placeholders = cluster.placeholders.filter(({ at }) => !idleFiles.has(at.file));
  return [
    ...unread.map(({ at, reason, hint }) => notChecked({ text: reason, at }, asSentence(hint ?? ''))),
    ...unchecked.map((each) =>
      notChecked(each, each.remedy ?? `Audit the live configuration; ${collectHint}.`),
    ),
    ...[...Map.groupBy(placeholders, ({ at }) => at.file).values()].map((inFile) => {
      const all = [...new Set(inFile.map(({ text }) => text))];
      return finding('placeholder', 'warning', inFile[0].at, {
        message: `${listed(all)} ${all.length === 1 ? 'is a placeholder' : 'are placeholders'}.`,
        consequence: 'The rest of the file was checked with made-up values.',
        remedy: `Fill in the values, or use the file from a server; ${collectHint}.`,
      });
    }),
  ];
}

/** Something that the audit could not check. */
type Gap = Line & { remedy?: string };

/** Returns a finding for each part of the cluster that is missing from the user's files. */
export const missingParts: Rule = (configuration, { simulations }, cluster) => {
  const resources = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  const at = firstLineOf(
    configuration.cib?.source.file ?? resources[0]?.at.file ?? configuration.sources[0]?.file ?? '.',
  );
  const whyUnreliable = simulations?.whyUnreliable;
  // Such a cluster needs no other manager, and each file of drbd-reactor has its own finding.
  const isLeftToReactor = managerOf(configuration) === undefined && cluster.reactorFiles.length > 0;
  // The files are there, but inside scripts that lab could not follow.
  const isAllUnread =
    cluster.unchecked.length > 0 && !configuration.sources.some(({ kind }) => clusterKinds.includes(kind));
  const gaps: Gap[] = [
    ...(isLeftToReactor || isAllUnread ? [] : missingOfManager(configuration, resources, cluster)).map(
      (text) => ({ text, at }),
    ),
    ...(isWitness(configuration, cluster) ? [] : undefinedReplica(configuration, withScripted(resources))),
    ...unreadScripts(configuration, resources),
    ...unusedReplica(configuration, resources),
    ...missingExports(configuration),
    ...(whyUnreliable === undefined
      ? []
      : [
          {
            text: `The simulation may not match your cluster: ${whyUnreliable}`,
            at,
            remedy: simulationRemedy,
          },
        ]),
    ...missingOfKeepalived(configuration),
    ...ownReplication(configuration),
    ...unansweredAgents(configuration),
  ];
  const remedy = isCollected(configuration) ? addByHandRemedy : addFilesRemedy;
  return gaps.map((gap) => notChecked(gap, gap.remedy ?? remedy));
};

function missingOfManager(
  configuration: Configuration,
  resources: readonly Resource[],
  { placeholders }: OwnCluster,
): string[] {
  const { haCf, corosync, cib } = configuration;
  const manager = managerFactsOf(configuration);
  if (manager === undefined)
    return [`The cluster resources are unknown: ${filesWithResources(configuration)} is missing`];
  // What lab has left out has a finding of its own, and may contain the resources.
  const hasNoResource = resources.length === 0 && cib?.isPartial !== true && placeholders.length === 0;
  const texts = hasNoResource ? ['No resource that serves clients was found'] : [];
  if (managerOf(configuration) === 'heartbeat' && wordsOf(haCf, 'node').length === 0)
    texts.push('ha.cf is missing or names no node, so nodes and fencing are unknown');
  const isSetUpByPcs = cib?.source.kind === 'pcs' && cib.nodes.length > 0;
  if (manager.usesCorosync && corosync === undefined && haCf === undefined && !isSetUpByPcs)
    texts.push('corosync.conf is missing, so quorum and links are unknown');
  return texts;
}

function filesWithResources({ haCf, corosync }: Configuration): string {
  if (corosync !== undefined || startsPacemaker(haCf)) return 'the configuration of Pacemaker';
  return haCf === undefined
    ? 'haresources, keepalived.conf or the configuration of Pacemaker'
    : 'haresources';
}

/** Returns the name of the DRBD resource that a resource promotes or uses. */
function replicaUsedBy(resource: Resource, configuration: Configuration): string | undefined {
  const device = deviceOf(resource);
  if (kindOf(resource) === 'drbd') {
    const name = valueOf(resource.params, 'drbd_resource');
    return name === 'all' ? undefined : name;
  }
  return isDrbdDevice(device) ? (drbdResourceName(configuration, device) ?? device) : undefined;
}

/** Finds the first resource that uses a DRBD resource which the files do not define. */
function undefinedReplica(configuration: Configuration, resources: readonly Resource[]): Gap[] {
  const defined = configuration.drbd?.resources.map(({ name }) => name) ?? [];
  for (const resource of resources) {
    const name = replicaUsedBy(resource, configuration);
    if (name !== undefined && !defined.includes(name))
      return [{ text: `No readable DRBD file defines ${name}`, at: resource.at }];
  }
  return [];
}

/** Returns true if a resource or its script promotes or uses a DRBD device, as far as lab has read. */
export function usesDrbd(configuration: Configuration): boolean {
  return withScripted(resourcesOf(configuration)).some(
    (each) => kindOf(each) === 'drbd' || replicaUsedBy(each, configuration) !== undefined,
  );
}

const withScripted = (resources: readonly Resource[]): Resource[] =>
  resources.flatMap((each) => [each, ...(each.ownScript?.storage ?? [])]);

function unusedReplica(configuration: Configuration, resources: readonly Resource[]): Gap[] {
  const [replica] = configuration.drbd?.resources ?? [];
  if (replica === undefined || resources.length === 0 || usesDrbd(configuration)) return [];
  const unread = unreadScriptsAmong(configuration, resources);
  if (unread.length > 0) return [unreadPromotion(unread, `the DRBD resource ${replica.name}`, replica.at)];
  return [
    {
      text: `Nothing in these files promotes or uses the DRBD resource ${replica.name}`,
      at: replica.at,
      remedy: 'If the cluster uses it, add the files that do so. Otherwise, leave this file out.',
    },
  ];
}

function unreadPromotion(unread: readonly Resource[], what: string, at: Line['at']): Gap {
  const names = listed(unread.map(({ ownScript, type }) => ownScript?.file ?? type));
  const isSupplied = unread.every(({ ownScript }) => ownScript !== undefined);
  return {
    text: `lab has found nothing that promotes ${what}, but it has not read what ${names} ${unread.length > 1 ? 'do' : 'does'}`,
    at,
    remedy: isSupplied
      ? 'Check that yourself, and then accept this line in lab.yaml.'
      : 'If a script, agent or unit of your own promotes it, add that file to the folder.',
  };
}

/** Finds what lab cannot tell about the user's own scripts for resources. */
function unreadScripts(configuration: Configuration, resources: readonly Resource[]): Gap[] {
  const mounts = resources.flatMap((each) => scriptedBy(each, 'filesystem'));
  return [
    ...resources.flatMap(({ ownScript }) => ownScript?.unchecked ?? []),
    ...mounts.filter((each) => deviceOf(each) === undefined).map(missingFstabEntry),
    ...unpromotedUsers(configuration).flatMap(({ user, unread }) =>
      unread === undefined ? [] : unreadPromotion([unread], deviceOf(user) ?? '', user.at),
    ),
  ];
}

const missingFstabEntry = ({ id, at }: Resource): Gap => ({
  text: `/etc/fstab is missing, or has no entry for ${id}`,
  at,
});

function missingExports(configuration: Configuration): Gap[] {
  const server = resourcesOf(configuration).find((each) => starts(each, 'nfs'));
  if (server === undefined || exportsOf(configuration).length > 0) return [];
  return [
    { text: `The exports of ${server.id} are unknown: /etc/exports is missing or empty`, at: server.at },
  ];
}

function missingOfKeepalived(configuration: Configuration): Gap[] {
  const { scripts = [], unchecked = [], lines = [] } = configuration.keepalived ?? {};
  const missingScripts = scripts.filter(({ source }) => source === undefined);
  // `lab collect` follows all wildcard includes without braces, so one that matches nothing is no missing
  // file.
  const isFollowed = (text: string): boolean => isCollected(configuration) && /^[^{]*\*[^{]*$/.test(text);
  const missingIncludes = lines.filter(({ text }) => include.test(text) && !isFollowed(text));
  const mounts =
    managerFactsOf(configuration)?.hasAgents === false ? resourcesOf(configuration, 'filesystem') : [];
  const withoutDevice = mounts.filter((each) => deviceOf(each) === undefined);
  return [
    ...missingScripts.map(({ text, at }) => ({ text: `The script ${text} is not among the files`, at })),
    ...unchecked,
    ...missingIncludes.map(({ text, at }) => ({ text: `'${text.trim()}' matches none of these files`, at })),
    ...withoutDevice.map(missingFstabEntry),
  ];
}

/** A copy made by `lab collect` has both etc/hostname and packages.txt. */
function isCollected({ sources }: Configuration): boolean {
  return (
    sources.some(({ kind }) => kind === 'hostname') &&
    sources.some(({ file }) => file.endsWith('packages.txt'))
  );
}

/** Finds the services that replicate their data themselves. */
function ownReplication(configuration: Configuration): Gap[] {
  // The finding async-replication reports the others.
  const unchecked = selfReplicating(configuration).filter(
    (each) => replicationModeOf(each)?.isAsync !== true,
  );
  return unchecked.map(({ id, at }) => ({
    text: `lab does not check how ${id} replicates its data`,
    at,
    remedy: replicationRemedy,
  }));
}

/** @param known the other findings. Where one says that a copy loses data, the flaw is plain. */
export function uncheckedData(cluster: OwnCluster, known: readonly AuditFinding[]): AuditFinding[] {
  const isPlain = known.some(({ id, severity }) => id === 'copied-later' && severity === 'serious');
  const gaps = dataGapsOf(cluster).filter((gap) => !isPlain || gap.role === 'cluster');
  // Without storage, one sign of data is enough.
  const [configuration] = cluster.configurations;
  const hasOtherGap =
    !hasStorage(configuration) &&
    (dataGapsOf(cluster).length > 0 || selfReplicating(configuration).length > 0);
  const ofServices = hasOtherGap || managerOf(configuration) === undefined ? [] : serviceGapsOf(cluster);
  return [
    ...gaps.map((gap) => notChecked(gap, gap.remedy)),
    ...ofServices
      .filter(({ at }) => !gaps.some((gap) => gap.at.file === at.file))
      .map((gap) => ({ ...notChecked(gap, gap.remedy), isKinderInTwin: true })),
  ];
}

function unansweredAgents({ cib }: Configuration): Gap[] {
  return (cib?.unanswered ?? []).map(({ id, at }) => ({
    text: `The agent of ${id} did not answer within 20 s, so its parameters were not checked`,
    at,
    remedy: 'If this host was busy, run the audit again.',
  }));
}
