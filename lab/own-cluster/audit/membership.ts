import type { Configuration } from '../cluster.ts';
import { startsPacemaker, wordsOf } from '../model/heartbeat.ts';
import { hasPlaceholder } from '../placeholders.ts';
import type { Host } from '../model/drbd.ts';
import { corosyncNodes, membersOn, isSameNode, clusterMembersOf, shortName } from '../nodes.ts';
import { optionOf, placeText, firstLineOf } from '../source.ts';
import { possibleDrbdVersions } from '../versions.ts';
import { distinctBy } from '../../util/distinct-by.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';

const sameNamesRemedy = 'Use the names that uname -n prints, in all files.';

export const unknownNode: Rule = (configuration) => {
  const { haresources = [] } = configuration;
  const memberNames = clusterMembersOf(configuration).map(({ name }) => name);
  // In a template, a node name may be a placeholder such as `{{ host }}`, which cannot be compared.
  if ([...memberNames, ...haresources.map(({ node }) => node)].some(hasPlaceholder)) return [];
  return [
    ...unknownToHeartbeat(configuration),
    ...unknownToCorosync(configuration),
    ...replicasOutsideCluster(configuration),
    ...mismatchedHostName(configuration),
  ];
};

const haCfNodesOf = ({ haCf }: Configuration): string[] =>
  wordsOf(haCf, 'node').map(({ value }) => value.toLowerCase());

const corosyncNamesOf = ({ corosync }: Configuration): string[] =>
  corosyncNodes(corosync).map(({ name }) => name);

const drbdHostsOf = ({ drbd }: Configuration): Host[] =>
  (drbd?.resources ?? []).flatMap(({ hosts }) => hosts);

function unknownToHeartbeat(configuration: Configuration): AuditFinding[] {
  const { haCf, haresources = [] } = configuration;
  const haCfNodes = haCfNodesOf(configuration);
  if (haCfNodes.length === 0 || startsPacemaker(haCf)) return [];
  return haresources
    .filter(({ node }) => !haCfNodes.includes(node.toLowerCase()))
    .map(({ node, at }) =>
      finding('unknown-node', 'serious', at, {
        message: `haresources names ${node}, but the nodes in ha.cf are ${haCfNodes.join(' and ')}.`,
        consequence: 'heartbeat reports a bad node name and does not start.',
        remedy: sameNamesRemedy,
      }),
    );
}

function unknownToCorosync(configuration: Configuration): AuditFinding[] {
  const corosyncNames = corosyncNamesOf(configuration);
  if (corosyncNames.length < 2) return [];
  const nodes = configuration.cib?.nodes ?? [];
  const lists = [corosyncNames, nodes.map(({ name }) => name)];
  const unknown = nodes.filter(({ name }) => !corosyncNames.some((each) => isSameNode(each, name, lists)));
  // A node that was removed permanently may still be listed, so this is serious only if all nodes are
  // unknown.
  const severity = seriousIf(unknown.length === nodes.length);
  return unknown.map(({ name, at }) =>
    finding('unknown-node', severity, at, {
      message: `Pacemaker has the node ${name}, but Corosync has only ${corosyncNames.join(' and ')}.`,
      consequence:
        'This node never joins, and the constraints and fence devices that name it have no effect.',
      remedy: sameNamesRemedy,
    }),
  );
}

function replicasOutsideCluster(configuration: Configuration): AuditFinding[] {
  const { haCf, drbd } = configuration;
  const members = clusterMembersOf(configuration);
  if (members.length === 0) return [];
  const drbdHosts = drbdHostsOf(configuration);
  const namedHosts = distinctBy(drbdHosts, ({ name }) => name);
  const isMember = (host: Host): boolean => membersOn(members, host, namedHosts).length > 0;
  // Corosync's node names may differ from the host names, so this is serious only if the cluster is known to
  // use host names.
  const nodesUseHostNames = haCf !== undefined || drbdHosts.some(isMember);
  // Only resources with two hosts are checked, because a third DRBD host may be a tiebreaker outside the
  // cluster.
  const pairedHosts = (drbd?.resources ?? []).flatMap(({ hosts }) => (hosts.length === 2 ? hosts : []));
  return pairedHosts
    .filter((host) => host.name !== '' && !hasPlaceholder(host.name) && !isMember(host))
    .map(({ name, at }) =>
      finding('unknown-node', seriousIf(nodesUseHostNames), at, {
        message: `DRBD replicates to ${name}, but the cluster has only ${members.map((each) => each.name).join(' and ')}.`,
        consequence:
          'Unless that is another name for the same machine, the service cannot move to this replica.',
        remedy: sameNamesRemedy,
      }),
    );
}

/** Finds a host name that almost matches a node, e.g. one that differs only in its domain or case. */
function mismatchedHostName(configuration: Configuration): AuditFinding[] {
  const source = configuration.sources.find(({ kind }) => kind === 'hostname');
  const hostName = source?.text.replace(/#.*/g, '').trim() ?? '';
  const haCfNodes = haCfNodesOf(configuration);
  const drbdNames = drbdHostsOf(configuration).map(({ name }) => name);
  const lists = [corosyncNamesOf(configuration), haCfNodes];
  const almostMatches = (name: string, names: readonly string[]): boolean =>
    !names.includes(name) && names.some((each) => isSameNode(each, name, lists));
  const mismatch = (program: string, names: readonly string[], isSure: boolean): AuditFinding =>
    finding('unknown-node', seriousIf(isSure), firstLineOf(source?.file), {
      message: `The host name is ${hostName}, but ${program} knows only ${[...new Set(names)].join(' and ')}.`,
      consequence: isSure
        ? `${program} does not find this server in its file, and does not start.`
        : `Unless you run version 9, ${program} does not find this server in its file, and does not start.`,
      remedy: sameNamesRemedy,
    });
  const versions = possibleDrbdVersions(configuration);
  const mayBeAccepted = versions.includes('9') && drbdNames.some((name) => matchesInDrbd9(name, hostName));
  const isAccepted = mayBeAccepted && !versions.includes('8.4');
  const findings: AuditFinding[] = [];
  if (almostMatches(hostName.toLowerCase(), haCfNodes)) findings.push(mismatch('heartbeat', haCfNodes, true));
  if (!isAccepted && almostMatches(hostName, drbdNames))
    findings.push(mismatch('DRBD', drbdNames, !mayBeAccepted));
  return findings;
}

/** DRBD 9 ignores the case of host names, and also the domain if only one of the two names has one. */
function matchesInDrbd9(name: string, hostName: string): boolean {
  if (name.includes('.') && hostName.includes('.')) return name.toLowerCase() === hostName.toLowerCase();
  return shortName(name) === shortName(hostName);
}

export const ignoredFile: Rule = ({ haCf, haresources, cib, drbd, sources }) => {
  const crm = startsPacemaker(haCf) ? optionOf(haCf, 'crm', 'pacemaker') : undefined;
  const why = crm === undefined ? cib?.source.file : `${crm.name} ${crm.value}, ${placeText(crm.at)}`;
  const included = new Set(drbd?.files.values());
  return [
    ...(why === undefined ? [] : (haresources ?? []).slice(0, 1)).map(({ at }) =>
      finding('ignored-file', cib === undefined ? 'serious' : 'warning', at, {
        message: `haresources is ignored, because Pacemaker manages the resources (${why ?? ''}).`,
        consequence: 'Nothing in this file is started.',
        remedy: `Move its resources to Pacemaker and delete it${crm === undefined ? '' : ', or turn crm off in ha.cf'}.`,
      }),
    ),
    ...sources
      .filter((source) => source.kind === 'drbd' && !included.has(source))
      .map(({ file }) =>
        finding('ignored-file', 'warning', firstLineOf(file), {
          message: 'drbd.conf does not include this file.',
          consequence: 'Its options have no effect.',
          remedy: 'Include it or delete it.',
        }),
      ),
  ];
};
