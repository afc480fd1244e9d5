import type { Answers } from './ask/answers.ts';
import type { Activation } from './ask/transition.ts';
import { unfenceable } from './fencing.ts';
import { chainText, mainChainsOf } from './data/chain-text.ts';
import { isDrbdDevice } from './data/devices.ts';
import { ownReplicationTexts } from './data/own-replication.ts';
import { dataGapsOf } from './data/unknown-data.ts';
import { linksOf, votesOf } from './quorum.ts';
import { quorumOf } from './replication.ts';
import type { Configuration, OwnCluster } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { isFencingOff, sbdOf } from '../fencing.ts';
import { unicastServers } from '../model/keepalived.ts';
import { maskPlaceholders } from '../placeholders.ts';
import { clusterMembersOf, hasUnknownMembers, nodeLists, ringAddresses } from '../nodes.ts';
import { isInPlainClone, kindOf, managerOf, movingWith, resourcesOf, scriptedBy } from '../resources.ts';
import { valueOf } from '../source.ts';
import { counted, listed } from '../../util/text/counted.ts';
import { possibleStarts } from './placement.ts';
import { serversOf } from './vrrp/servers.ts';
import { managerFactsOf } from '../managers.ts';

export type Row = readonly [label: string, text: string];

const unknown = 'unknown';
export const maskRow = ([label, text]: Row): Row => [maskPlaceholders(label), maskPlaceholders(text)];

/** Returns a summary of the cluster as lab has understood it, so that the user can check it. */
export function clusterSummary(cluster: OwnCluster, { simulations }: Answers): Row[] {
  const [configuration] = cluster.configurations;
  const nodes =
    [clusterMembersOf(configuration), ...nodeLists(configuration)].find(({ length }) => length > 0) ?? [];
  const links = hasUnknownMembers(configuration) ? undefined : linksOf(configuration);
  const starts = simulations?.byNode.map(({ start }) => start) ?? possibleStarts(configuration, {});
  const [start = []] = starts.toSorted((a, b) => b.length - a.length);
  const otherNames =
    managerOf(configuration) === 'keepalived' ? keepalivedNodes(cluster) : ringAddresses(configuration);
  const names = nodes.map(({ name }) => name).join(', ') || otherNames.join(', ');
  const managerName = managerFactsOf(configuration)?.title ?? 'no cluster manager';
  const rows: Row[] = [
    [
      'nodes',
      `${names || unknown}; ${managerName}${links === undefined ? '' : `, ${counted(links, 'link')}`}`,
    ],
    ['quorum', quorumText(configuration)],
    ['fencing', fencingText(configuration)],
    ...replicationTexts(cluster).map((text): Row => ['replication', text]),
    ...serviceTexts(configuration, start).map((text): Row => ['service', text]),
    ...truncate(mainChainsOf(configuration).map(chainText)).map((text): Row => ['data', text]),
  ];
  return rows.map(maskRow);
}

/** Names the servers as the election does, unless their unicast addresses show that there are more. */
function keepalivedNodes(cluster: OwnCluster): string[] {
  const names = serversOf(cluster).map(({ name }) => name);
  const addresses = unicastServers(cluster.configurations[0].keepalived).map(({ value }) => value);
  return names.length > 1 && names.length >= addresses.length ? names : addresses;
}

function quorumText(configuration: Configuration): string {
  const votes = votesOf(configuration);
  const policy = valueOf(configuration.cib?.properties, 'no-quorum-policy');
  if (managerFactsOf(configuration)?.usesCorosync === false) return 'none';
  if (hasUnknownMembers(configuration)) return unknown;
  const isSetUpByPcs = configuration.cib?.source.kind === 'pcs' && configuration.cib.nodes.length > 0;
  const textIfNoFile = isSetUpByPcs ? 'as configured by pcs cluster setup' : unknown;
  const textIfNoVotes = configuration.corosync === undefined ? textIfNoFile : 'no section in corosync.conf';
  return [
    votes === undefined ? textIfNoVotes : Number.isNaN(votes.total) ? unknown : counted(votes.total, 'vote'),
    votes?.ofDevice && `${votes.ofDevice === 1 ? 'one' : votes.ofDevice} from a quorum device`,
    votes?.twoNode && 'two_node',
    votes?.tieBreaker && 'auto_tie_breaker',
    policy && `no-quorum-policy=${policy}`,
  ]
    .filter(Boolean)
    .join(', ');
}

function fencingText(configuration: Configuration): string {
  const { cib, haCf } = configuration;
  if (isFencingOff(configuration)) return 'off';
  const sbd = sbdOf(configuration);
  const devices = [
    ...resourcesOf(configuration, 'fence').map(({ id, type }) => `${id} (${type})`),
    ...(sbd === undefined
      ? []
      : [sbd.disks.length > 0 ? `SBD with ${counted(sbd.disks.length, 'disk')}` : 'SBD without a disk']),
    ...new Set(
      (haCf ?? []).flatMap(
        ({ name, value }) =>
          /^stonith(?:_host \S+)? (?<type>\S+)/.exec(`${name} ${value}`)?.groups?.['type'] ?? [],
      ),
    ),
  ];
  const unfenceableNodes = unfenceable(configuration);
  const mayLackFiles =
    cib?.isPartial ?? (haCf === undefined && managerFactsOf(configuration)?.canFence !== false);
  if (devices.length === 0) return mayLackFiles ? unknown : 'no device';
  return `${listed(devices, 5)}${unfenceableNodes.length === 0 ? '' : `; none for ${unfenceableNodes.join(' and ')}`}`;
}

function replicationTexts(cluster: OwnCluster): string[] {
  const [configuration] = cluster.configurations;
  const { resources = [], lines = [], missing = [] } = configuration.drbd ?? {};
  // If lab has not seen a common section, one in another file may override the defaults.
  const assumed = lines.some(({ text }) => /(?:^|[;}])\s*common\b/.test(text)) ? '' : ' (assumed)';
  const byDefault = (value: string): string => (missing.length > 0 ? unknown : value + assumed);
  const texts = resources.map(({ name, hosts, options }) => {
    const quorum = quorumOf(options);
    return [
      `DRBD ${name} on ${hosts.map((host) => `${host.name || host.address}${host.volumes.every(({ disk }) => disk === 'none') ? ' (no disk)' : ''}`).join(', ')}`,
      `protocol ${valueOf(options, 'protocol') ?? byDefault('C')}`,
      `fencing ${valueOf(options, 'fencing') ?? byDefault('dont-care')}`,
      ...(quorum === undefined ? [] : [`quorum ${quorum.value}`]),
    ].join('; ');
  });
  const usesDrbd = resourcesOf(configuration).some(
    (each) =>
      kindOf(each) === 'drbd' ||
      scriptedBy(each, 'drbd').length > 0 ||
      each.params.some(({ value }) => isDrbdDevice(value)),
  );
  if (texts.length === 0 && usesDrbd) texts.push('DRBD, without its files');
  texts.push(...ownReplicationTexts(configuration));
  if (texts.length > 0) return truncate(texts);
  const isComplete = [cluster.unread, cluster.unchecked, dataGapsOf(cluster)].every(
    ({ length }) => length === 0,
  );
  return [isComplete ? 'none in these files' : unknown];
}

/** Returns a line for each set of resources that move together, listed in their start order. */
function serviceTexts(configuration: Configuration, start: readonly Activation[]): string[] {
  const rank = new Map(start.map(({ resource }, n) => [resource, n]));
  const all = resourcesOf(configuration).filter((each) => kindOf(each) !== 'fence');
  const clones = all.filter(isInPlainClone);
  const groups = new Set(all.map((one) => (isInPlainClone(one) ? clones : movingWith(configuration, one))));
  const name = ({ id, type }: Resource): string => (id.includes(type) ? id : `${id} (${type})`);
  const texts = [...groups].map(
    (group) =>
      (group === clones ? 'cloned: ' : '') +
      listed(group.toSorted((a, b) => (rank.get(a) ?? rank.size) - (rank.get(b) ?? rank.size)).map(name), 12),
  );
  return texts.length > 0 ? truncate(texts) : [unknown];
}

function truncate(texts: readonly string[]): string[] {
  return texts.length <= 8 ? [...texts] : [...texts.slice(0, 7), `and ${texts.length - 7} more`];
}
