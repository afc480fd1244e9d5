import { startsPacemaker, wordsOf } from '../own-cluster/formats/heartbeat.ts';
import { isMadeUp } from '../own-cluster/input/placeholders.ts';
import { corosyncNodes, isSameMachine, isSameNode, membersNamed } from '../own-cluster/nodes.ts';
import { optionOf, placeText } from '../own-cluster/source.ts';
import { finding, type Rule } from './finding.ts';

export const unknownNode: Rule = (configuration) => {
  const { haCf, haresources = [], drbd, cib, corosync, sources } = configuration;
  const nodes = wordsOf(haCf, 'node').map(({ value }) => value.toLowerCase());
  const members = membersNamed(configuration);
  if ([...members.map(({ name }) => name), ...haresources.map(({ node }) => node)].some(isMadeUp)) return [];
  const ofCorosync = corosyncNodes(corosync).map(({ name }) => name);
  const replicas = (drbd?.resources ?? []).flatMap(({ hosts }) => hosts);
  const isMember = ({ name, address, at }: (typeof replicas)[number]): boolean =>
    members.some((each) => isSameMachine(each, { name, addresses: [address], at }));
  const own = sources.find(({ kind }) => kind === 'hostname');
  const hostName = own?.text.replace(/#.*/g, '').trim() ?? '';
  const remedy = 'Use the names that uname -n prints, in all files.';
  return [
    ...(nodes.length === 0 || startsPacemaker(haCf) ? [] : haresources)
      .filter(({ node }) => !nodes.includes(node.toLowerCase()))
      .map(({ node, at }) =>
        finding('unknown-node', 'serious', at, {
          message: `haresources names ${node}, but the nodes of ha.cf are ${nodes.join(' and ')}.`,
          consequence: 'heartbeat reports a bad node name and does not start.',
          remedy,
        }),
      ),
    ...(ofCorosync.length < 2 ? [] : (cib?.nodes ?? []))
      .filter(({ name }) => !ofCorosync.some((each) => isSameNode(each, name)))
      .map(({ name, at }, _, unknown) =>
        // A node that has left for good may still be listed.
        finding('unknown-node', unknown.length === cib?.nodes.length ? 'serious' : 'warning', at, {
          message: `Pacemaker has the node ${name}, but Corosync has only ${ofCorosync.join(' and ')}.`,
          consequence:
            'This node never joins, and the constraints and fence devices that name it have no effect.',
          remedy,
        }),
      ),
    // A third host of DRBD may be a tiebreaker outside of the cluster.
    ...(members.length === 0 ? [] : (drbd?.resources ?? []))
      .flatMap(({ hosts }) => (hosts.length === 2 ? hosts : []))
      .filter((host) => host.name !== '' && !isMadeUp(host.name) && !isMember(host))
      .map(({ name, at }) =>
        // The nodes of Corosync need not have their host names.
        finding('unknown-node', haCf !== undefined || replicas.some(isMember) ? 'serious' : 'warning', at, {
          message: `DRBD replicates to ${name}, but the cluster has only ${members.map((each) => each.name).join(' and ')}.`,
          consequence:
            'Unless that is another name of the same machine, the service cannot move to this replica.',
          remedy,
        }),
      ),
    ...[
      { program: 'heartbeat', names: nodes, own: hostName.toLowerCase() },
      { program: 'DRBD', names: replicas.map(({ name }) => name), own: hostName },
    ]
      .filter(({ names, own: name }) => !names.includes(name) && names.some((each) => isSameNode(each, name)))
      .map(({ program, names }) =>
        finding(
          'unknown-node',
          'serious',
          { file: own?.file ?? '', line: 1 },
          {
            message: `The host name is ${hostName}, but ${program} knows only ${[...new Set(names)].join(' and ')}.`,
            consequence: `${program} does not find this server in its file, and does not start.`,
            remedy,
          },
        ),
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
        remedy: 'Move its resources to Pacemaker and delete it, or turn crm off in ha.cf.',
      }),
    ),
    ...sources
      .filter((source) => source.kind === 'drbd' && !included.includes(source))
      .map(({ file }) =>
        finding(
          'ignored-file',
          'warning',
          { file, line: 1 },
          {
            message: 'drbd.conf does not include this file.',
            consequence: 'Its options have no effect.',
            remedy: 'Include it or delete it.',
          },
        ),
      ),
  ];
};
