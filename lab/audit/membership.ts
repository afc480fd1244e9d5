import { propertyOf } from '../own-cluster/formats/cib-pairs.ts';
import { sectionsOf } from '../own-cluster/formats/corosync.ts';
import { startsPacemaker, wordsOf } from '../own-cluster/formats/heartbeat.ts';
import { isSameNode, nodeLists } from '../own-cluster/nodes.ts';
import { resourcesOf } from '../own-cluster/resources.ts';
import { isOn, optionOf, placeText, secondsOf, valueOf } from '../own-cluster/source.ts';
import { finding, type Finding, type Rule } from './finding.ts';

const splitBrain =
  'When the servers lose each other, both become active, and the writes to one of them are lost.';

export const noFencing: Rule = (configuration) => {
  const { cib, haCf } = configuration;
  if (cib === undefined) {
    const [node] = wordsOf(haCf, 'node');
    if (
      node === undefined ||
      startsPacemaker(haCf) ||
      optionOf(haCf, 'stonith', 'stonith_host') !== undefined
    )
      return [];
    return [
      finding('no-fencing', 'serious', node.at, {
        message: 'heartbeat has no fence device.',
        consequence: splitBrain,
        remedy: 'Add stonith_host for each server. Until then, send heartbeats over two independent paths.',
      }),
    ];
  }
  const enabled = propertyOf(cib.properties, 'fencing-enabled');
  const remedy = `Configure a fence device for each server, and set ${enabled?.name ?? 'stonith-enabled'}=true.`;
  if (enabled !== undefined && !isOn(enabled.value))
    return [
      finding('no-fencing', 'serious', enabled.at, {
        message: `Fencing is off (${enabled.name}=${enabled.value}).`,
        consequence: splitBrain,
        remedy,
      }),
    ];
  const hasWatchdog = secondsOf(propertyOf(cib.properties, 'fencing-watchdog-timeout')?.value ?? '0') !== 0;
  if (hasWatchdog || resourcesOf(configuration, 'fence').length > 0) return [];
  return [
    finding('no-fencing', 'serious', enabled?.at ?? { file: cib.source.file, line: 1 }, {
      message: 'Fencing is on, but there is no fence device.',
      consequence: 'If this is the whole configuration, Pacemaker starts no resource.',
      remedy,
    }),
  ];
};

export const unknownNode: Rule = (configuration) => {
  const { haCf, haresources = [], drbd } = configuration;
  const nodes = wordsOf(haCf, 'node').map(({ value }) => value.toLowerCase());
  const members = nodeLists({ ...configuration, drbd: undefined })[0] ?? [];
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
    // A third host of DRBD may be a tiebreaker outside of the cluster.
    ...(members.length === 0 ? [] : (drbd?.resources ?? []))
      .flatMap(({ hosts }) => (hosts.length === 2 ? hosts : []))
      .filter((host) => host.name !== '' && !members.some(({ name }) => isSameNode(name, host.name)))
      .map(({ name, at }) =>
        finding('unknown-node', 'serious', at, {
          message: `DRBD replicates to ${name}, but the cluster has only ${members.map((each) => each.name).join(' and ')}.`,
          consequence: 'The service cannot move to this replica.',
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

export const votes: Rule = (configuration) => {
  const { corosync, cib } = configuration;
  const [quorum] = sectionsOf(corosync, 'quorum');
  if (quorum === undefined) return [];
  const listed = sectionsOf(corosync, 'nodelist.node');
  const expected = optionOf(quorum.options, 'expected_votes');
  const twoNode = optionOf(quorum.options, 'two_node');
  const [device] = sectionsOf(corosync, 'quorum.device');
  const nodes = listed.length || (nodeLists(configuration).at(-1)?.length ?? Number(expected?.value));
  const extra = listed.reduce(
    (sum, { options }) => sum + Number(valueOf(options, 'quorum_votes') ?? 1) - 1,
    0,
  );
  const total = nodes + extra + (device === undefined ? 0 : Number(valueOf(device.options, 'votes') ?? 1));
  const found: Finding[] = [];
  if (expected !== undefined && Number(expected.value) !== total)
    found.push(
      finding('votes', 'serious', expected.at, {
        message: `expected_votes is ${expected.value}, but there are ${total} votes.`,
        consequence:
          'Quorum may be calculated for another cluster: a minority can get it, or a majority can lack it.',
        remedy: 'List all nodes in nodelist, and remove expected_votes.',
      }),
    );
  if (twoNode !== undefined && isOn(twoNode.value) && total > 2)
    found.push(
      finding('votes', 'serious', twoNode.at, {
        message: `two_node is on, but there are ${total} votes.`,
        consequence:
          'Corosync disables two_node or the quorum device, so quorum does not work as this file suggests.',
        remedy: 'Remove two_node.',
      }),
    );
  if (total === 2 && !isOn(twoNode?.value) && !isOn(valueOf(quorum.options, 'auto_tie_breaker'))) {
    const ignores = valueOf(cib?.properties, 'no-quorum-policy') === 'ignore';
    found.push(
      finding('votes', ignores ? 'warning' : 'serious', (twoNode ?? expected ?? quorum).at, {
        message: 'The cluster has two votes, and two_node is off.',
        consequence: ignores
          ? 'It relies on no-quorum-policy=ignore, so a server that boots alone starts the service, even with old data.'
          : 'When one server fails, the other loses quorum and stops the service.',
        remedy: 'Set two_node: 1 in quorum, or add a quorum device.',
      }),
    );
  }
  return found;
};
