import { startsPacemaker, wordsOf } from '../formats/heartbeat.ts';
import { hasPlaceholder } from '../input/placeholders.ts';
import type { Host } from '../formats/drbd.ts';
import { corosyncNodes, membersOn, isSameNode, clusterMembersOf, shortName } from '../nodes.ts';
import { optionOf, placeText, firstLineOf } from '../source.ts';
import { possibleDrbdVersions } from '../versions.ts';
import { finding, seriousIf, type Rule } from './finding.ts';

export const unknownNode: Rule = (configuration) => {
  const { haCf, haresources = [], drbd, cib, corosync, sources } = configuration;
  const haCfNodes = wordsOf(haCf, 'node').map(({ value }) => value.toLowerCase());
  const members = clusterMembersOf(configuration);
  // In a template, a node name may be a placeholder such as `{{ host }}`, which cannot be compared.
  if ([...members.map(({ name }) => name), ...haresources.map(({ node }) => node)].some(hasPlaceholder))
    return [];
  const corosyncNames = corosyncNodes(corosync).map(({ name }) => name);
  const drbdHosts = (drbd?.resources ?? []).flatMap(({ hosts }) => hosts);
  const hostNameFile = sources.find(({ kind }) => kind === 'hostname');
  const hostName = hostNameFile?.text.replace(/#.*/g, '').trim() ?? '';
  // DRBD 9 compares host names case-insensitively, and ignores the domain if only one of the two names has a
  // domain.
  const matchesInDrbd9 = drbdHosts.some(({ name }) =>
    name.includes('.') && hostName.includes('.')
      ? name.toLowerCase() === hostName.toLowerCase()
      : shortName(name) === shortName(hostName),
  );
  const mayBeAcceptedByDrbd9 = matchesInDrbd9 && possibleDrbdVersions(configuration).includes('9');
  // The names to compare with /etc/hostname: none, if this is certainly DRBD 9 and it accepts the host name.
  const hostsToCheck =
    mayBeAcceptedByDrbd9 && !possibleDrbdVersions(configuration).includes('8.4') ? [] : drbdHosts;
  const isMember = (host: Host): boolean => membersOn(members, host, drbdHosts).length > 0;
  const nodesUseHostNames = haCf !== undefined || drbdHosts.some(isMember);
  const pacemakerNames = (cib?.nodes ?? []).map(({ name }) => name);
  const remedy = 'Use the names that uname -n prints, in all files.';
  return [
    ...(haCfNodes.length === 0 || startsPacemaker(haCf) ? [] : haresources)
      .filter(({ node }) => !haCfNodes.includes(node.toLowerCase()))
      .map(({ node, at }) =>
        finding('unknown-node', 'serious', at, {
          message: `haresources names ${node}, but the nodes in ha.cf are ${haCfNodes.join(' and ')}.`,
          consequence: 'heartbeat reports a bad node name and does not start.',
          remedy,
        }),
      ),
    ...(corosyncNames.length < 2 ? [] : (cib?.nodes ?? []))
      .filter(
        ({ name }) => !corosyncNames.some((each) => isSameNode(each, name, [corosyncNames, pacemakerNames])),
      )
      .map(({ name, at }, _, unknown) =>
        // A node that was removed permanently may still be listed, so this is serious only if all nodes are
        // unknown.
        finding('unknown-node', seriousIf(unknown.length === cib?.nodes.length), at, {
          message: `Pacemaker has the node ${name}, but Corosync has only ${corosyncNames.join(' and ')}.`,
          consequence:
            'This node never joins, and the constraints and fence devices that name it have no effect.',
          remedy,
        }),
      ),
    // Only resources with two hosts are checked, because a third DRBD host may be a tiebreaker outside the
    // cluster.
    ...(members.length === 0 ? [] : (drbd?.resources ?? []))
      .flatMap(({ hosts }) => (hosts.length === 2 ? hosts : []))
      .filter((host) => host.name !== '' && !hasPlaceholder(host.name) && !isMember(host))
      .map(({ name, at }) =>
        // Corosync's node names may differ from the host names, so this is serious only if the cluster is
        // known to use host names.
        finding('unknown-node', seriousIf(nodesUseHostNames), at, {
          message: `DRBD replicates to ${name}, but the cluster has only ${members.map((each) => each.name).join(' and ')}.`,
          consequence:
            'Unless that is another name for the same machine, the service cannot move to this replica.',
          remedy,
        }),
      ),
    ...[
      { program: 'heartbeat', names: haCfNodes, name: hostName.toLowerCase(), isSure: true },
      {
        program: 'DRBD',
        names: hostsToCheck.map(({ name }) => name),
        name: hostName,
        isSure: !mayBeAcceptedByDrbd9,
      },
    ]
      // Report a host name that almost matches, e.g. one that differs only in its domain or case.
      .filter(
        ({ names, name }) =>
          !names.includes(name) && names.some((each) => isSameNode(each, name, [corosyncNames, haCfNodes])),
      )
      .map(({ program, names, isSure }) =>
        finding('unknown-node', seriousIf(isSure), firstLineOf(hostNameFile?.file), {
          message: `The host name is ${hostName}, but ${program} knows only ${[...new Set(names)].join(' and ')}.`,
          consequence: `${isSure ? '' : 'Unless you run version 9, '}${program} does not find this server in its file, and does not start.`,
          remedy,
        }),
      ),
  ];
};

export const ignoredFile: Rule = ({ haCf, haresources, cib, drbd, sources }) => {
  const crm = startsPacemaker(haCf) ? optionOf(haCf, 'crm', 'pacemaker') : undefined;
  const why = crm === undefined ? cib?.source.file : `${crm.name} ${crm.value}, ${placeText(crm.at)}`;
  const included = [...(drbd?.files.values() ?? [])];
  return [
    ...(why === undefined ? [] : (haresources ?? []).slice(0, 1)).map(({ at }) =>
      finding('ignored-file', cib === undefined ? 'serious' : 'warning', at, {
        message: `haresources is ignored, because Pacemaker manages the resources (${why ?? ''}).`,
        consequence: 'Nothing in this file is started.',
        remedy: `Move its resources to Pacemaker and delete it${crm === undefined ? '' : ', or turn crm off in ha.cf'}.`,
      }),
    ),
    ...sources
      .filter((source) => source.kind === 'drbd' && !included.includes(source))
      .map(({ file }) =>
        finding('ignored-file', 'warning', firstLineOf(file), {
          message: 'drbd.conf does not include this file.',
          consequence: 'Its options have no effect.',
          remedy: 'Include it or delete it.',
        }),
      ),
  ];
};
