import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { fenceOutcomeOf } from '../fence-outcome.ts';
import { isFencingOff } from '../fencing.ts';
import { sectionsOf, type Section } from '../model/corosync.ts';
import { corosyncOf, nodeLists } from '../nodes.ts';
import { kindOf, locationsOf, managerOf, metaOf, resourcesOf } from '../resources.ts';
import { isOn, optionOf, valueOf, type Option } from '../source.ts';
import type { Element } from '../../util/xml/element.ts';
import { unfenceable } from './fencing.ts';
import { finding, seriousIf, type AuditFinding, type Rule } from './finding.ts';

/**
 * Counts the votes of Corosync 2 or 3; undefined without a quorum section. `total` is NaN if the number of
 * nodes is unknown. It includes `ofDevice`, the votes of the quorum device. If there are more than two votes,
 * `heavy` is a node with at least half of them.
 */
export function votesOf(configuration: Configuration) {
  const corosync = corosyncOf(configuration);
  const [quorum] = sectionsOf(corosync, 'quorum');
  if (quorum === undefined) return undefined;
  const nodeSections = sectionsOf(corosync, 'nodelist.node');
  const enabledOption = (name: string): Option | undefined => {
    const option = optionOf(quorum.options, name);
    return isOn(option?.value) ? option : undefined;
  };
  const expected = optionOf(quorum.options, 'expected_votes');
  const [device] = sectionsOf(corosync, 'quorum.device');
  const nodes = nodeSections.length || (nodeLists(configuration).at(-1)?.length ?? Number(expected?.value));
  const votesOfNode = ({ options }: Section): number => Number(valueOf(options, 'quorum_votes') ?? 1);
  const extra = nodeSections.reduce((sum, node) => sum + votesOfNode(node) - 1, 0);
  const ofDevice = device === undefined ? 0 : Number(valueOf(device.options, 'votes') ?? nodes - 1);
  const total = nodes + extra + ofDevice;
  const heavy = nodeSections.find((node) => 2 * votesOfNode(node) >= total && total > 2);
  const twoNode = enabledOption('two_node');
  const tieBreaker = enabledOption('auto_tie_breaker');
  return { quorum, total, expected, ofDevice, heavy, twoNode, tieBreaker };
}

type VoteCount = NonNullable<ReturnType<typeof votesOf>>;

export const votes: Rule = (configuration) => {
  const count = votesOf(configuration);
  if (count === undefined || Number.isNaN(count.total)) return [];
  const checks = [wrongExpectedVotes, twoNodeWithMoreVotes, heavyNode, twoVotesWithoutTwoNode];
  return checks.flatMap((check) => check(count, configuration) ?? []);
};

const isQuorumIgnored = ({ cib }: Configuration): boolean =>
  valueOf(cib?.properties, 'no-quorum-policy') === 'ignore';

function wrongExpectedVotes(
  { expected, total }: VoteCount,
  { cib }: Configuration,
): AuditFinding | undefined {
  if (expected === undefined || Number(expected.value) === total) return undefined;
  // `pcs cluster setup` writes a new corosync.conf, so with such a script this is only a warning.
  const isReplacedByPcs = cib?.source.kind === 'pcs' && cib.nodes.length > 0;
  return finding('votes', seriousIf(!isReplacedByPcs), expected.at, {
    message: `expected_votes is ${expected.value}, but there are ${total} votes.`,
    consequence:
      'Quorum may be based on the wrong number of votes: a minority can get it, or a majority can lack it.',
    remedy: 'List all nodes in nodelist, and remove expected_votes.',
  });
}

function twoNodeWithMoreVotes({ twoNode, total, ofDevice }: VoteCount): AuditFinding | undefined {
  // With a quorum device, Corosync itself rejects two_node, and the finding `rejected` reports that.
  if (twoNode === undefined || total <= 2 || ofDevice !== 0) return undefined;
  return finding('votes', 'serious', twoNode.at, {
    message: `two_node is on, but there are ${total} votes.`,
    consequence:
      'A node that is cut off keeps quorum, and can fence the majority or run the service at the same time.',
    remedy: 'Remove two_node.',
    isNotReproducedByTwin: true,
  });
}

function heavyNode(
  { heavy, twoNode, total }: VoteCount,
  configuration: Configuration,
): AuditFinding | undefined {
  if (heavy === undefined || twoNode !== undefined || isQuorumIgnored(configuration)) return undefined;
  return finding('votes', 'serious', heavy.at, {
    message: `This node has at least half of the ${total} votes.`,
    consequence: 'When it fails, the others have no quorum.',
    remedy: 'Give each node one vote.',
  });
}

const withoutTwoNode = {
  message: 'The cluster has two votes, and two_node is off.',
  consequence: 'When one server fails, the other loses quorum and stops the service.',
  remedy: 'Set two_node: 1 in quorum, or add a quorum device.',
  set: ['two_node=1'],
};
const withTieBreaker = {
  message: 'The cluster has two votes, and auto_tie_breaker prefers one node.',
  consequence: 'When that node fails, the other loses quorum and stops the service.',
  remedy: 'Replace it with two_node: 1 in quorum, or add a quorum device.',
  set: ['two_node=1', 'auto_tie_breaker=0'],
};

function twoVotesWithoutTwoNode(count: VoteCount, configuration: Configuration): AuditFinding | undefined {
  const { quorum, total, expected, twoNode, tieBreaker } = count;
  if (total !== 2 || (twoNode !== undefined && tieBreaker === undefined)) return undefined;
  const { at } = tieBreaker ?? optionOf(quorum.options, 'two_node') ?? expected ?? quorum;
  const words = tieBreaker === undefined ? withoutTwoNode : withTieBreaker;
  if (!isQuorumIgnored(configuration)) return finding('votes', 'serious', at, words);
  return finding('votes', 'warning', at, { ...words, consequence: bootsAloneConsequence(configuration) });
}

function bootsAloneConsequence(configuration: Configuration): string {
  if (resourcesOf(configuration, 'drbd').length === 0)
    return 'It relies on no-quorum-policy=ignore, so a server that boots alone starts the service.';
  return 'It relies on no-quorum-policy=ignore, so a server that boots alone starts the service, even with old data unless DRBD prevents it.';
}

/**
 * Finds an unnecessary no-quorum-policy=ignore. Skips two-vote clusters without two_node: with heartbeat or
 * Corosync 1 they need this policy, and with a newer Corosync the rule `votes` reports them.
 */
export const ignoresQuorum: Rule = (configuration) => {
  const policy = optionOf(configuration.cib?.properties, 'no-quorum-policy');
  const voteCount = votesOf(configuration);
  const total = voteCount?.total ?? Math.max(0, ...nodeLists(configuration).map(({ length }) => length));
  if (policy?.value !== 'ignore' || (total <= 2 && voteCount?.twoNode === undefined)) return [];
  return finding('ignores-quorum', 'warning', policy.at, {
    message: `Pacemaker ignores quorum, although ${total > 2 ? `there are ${total} votes` : 'two_node already keeps a single server quorate'}.`,
    consequence: isFencingOff(configuration)
      ? 'A server that is cut off, or boots alone, starts the service too.'
      : 'A server that is cut off, or boots alone, fences the others and starts the service.',
    remedy: 'Remove no-quorum-policy=ignore.',
    set: ['property.no-quorum-policy=stop'],
  });
};

/** Returns the number of links that carry heartbeats; undefined if the files do not say. */
export function linksOf(configuration: Configuration): number | undefined {
  const { haCf } = configuration;
  const corosync = corosyncOf(configuration);
  const paths = (haCf ?? []).flatMap(({ name, value }) => {
    if (/^(?:bcast|serial|udp)$/.test(name)) return value.split(' ');
    return /^[mu]cast6?$/.test(name) ? value.split(' ').slice(0, 1) : [];
  });
  const rings = (corosync?.options ?? [])
    .filter(({ name }) => /\.ring\d_addr$/.test(name))
    .map(({ name }) => name);
  // Beside a node list, an `interface` without an address only tunes a link.
  const interfaces = sectionsOf(corosync, 'totem.interface').filter(
    ({ options }) => rings.length === 0 || optionOf(options, 'bindnetaddr'),
  );
  return Math.max(new Set(paths).size, new Set(rings).size, interfaces.length) || undefined;
}

export const oneLink: Rule = (configuration) => {
  const { haCf } = configuration;
  const corosync = corosyncOf(configuration);
  const options = [...(haCf ?? []), ...(corosync?.options ?? [])].toReversed();
  const corosyncLinkOptions = ['nodelist.node.ring0_addr', 'totem.interface.bindnetaddr'];
  const link = optionOf(options, 'bcast', 'ucast', 'mcast', 'serial', ...corosyncLinkOptions);
  if (link === undefined || linksOf(configuration) !== 1 || /^(?:bond|team)/.test(link.value)) return [];
  const isFenced =
    managerOf(configuration) === 'heartbeat'
      ? optionOf(haCf, 'stonith', 'stonith_host') !== undefined && unfenceable(configuration).length === 0
      : !isFencingOff(configuration) && !pretendsToFence(configuration);
  return finding('one-link', isFenced ? 'note' : 'warning', link.at, {
    message: 'The servers exchange heartbeats over only one link.',
    consequence: `Unless it is a bond, a single cable or switch failure ${isFenced ? 'gets a healthy server fenced' : 'causes a split brain'}.`,
    remedy: secondLinkRemedy(configuration),
  });
};

function pretendsToFence(configuration: Configuration): boolean {
  return unfenceable(configuration).some((node) => fenceOutcomeOf(configuration, node).kind === 'pretended');
}

function secondLinkRemedy({ corosync, cib }: Configuration): string {
  if (corosync !== undefined) return 'Add ring1_addr on another network.';
  if (cib?.impliedCorosync !== undefined) return 'Give each node a second addr= on another network.';
  return 'Add a second ucast or bcast on another network.';
}

/** Returns true if Pacemaker can move a resource when a check of the network fails. */
function followsPing(configuration: Configuration, resource: Resource): boolean {
  const pings = resourcesOf(configuration, 'ping').map(({ params }) => params);
  const stickiness = Number(
    metaOf(configuration, resource, 'resource-stickiness')?.value.replace(/^\+?inf.*/i, '1e6') ?? 0,
  );
  const scoreOf = (params: Option[]): number =>
    Number(valueOf(params, 'multiplier') ?? 1) * (valueOf(params, 'host_list') ?? '').split(' ').length;
  // A rule must test a node attribute other than #uname, or use the result as a score that outweighs the
  // stickiness.
  const usesResult = ({ attributes, children }: Element): boolean =>
    'score-attribute' in attributes
      ? pings.length === 0 || pings.some((each) => scoreOf(each) > stickiness)
      : /^\w/.test(attributes['attribute'] ?? '') || children.some(usesResult);
  return locationsOf(configuration).some(usesResult) || pings.some((each) => optionOf(each, 'failure_score'));
}

/**
 * Finds clusters that do not monitor their link to the clients. Just a note, as that link may well be a bond.
 */
export const clientLinkNotMonitored: Rule = (configuration) => {
  const [address] = resourcesOf(configuration, 'address');
  const { haCf = [], cib } = configuration;
  // A ping only reports its result. It takes ipfail, a location rule or `failure_score` to move the service.
  const isActedOn =
    cib === undefined
      ? haCf.some(({ value }) => /\b(?:ipfail|pingd)\b/.test(value))
      : address !== undefined && followsPing(configuration, address);
  const isWatched =
    optionOf(configuration.haCf, 'ping', 'ping_group') !== undefined ||
    resourcesOf(configuration).some((each) => kindOf(each) === 'ping' || each.type === 'ethmonitor');
  if (address === undefined || (isWatched && isActedOn) || (linksOf(configuration) ?? 0) < 2) return [];
  return finding('clients-unwatched', 'note', address.at, {
    message: isWatched
      ? 'The link to the clients is checked, but the result cannot move the service.'
      : 'Nothing checks that the active server can reach its clients.',
    consequence:
      'Unless it is a bond, that link can fail while the servers still hear each other, and nothing takes over.',
    remedy: `Use a bond, or ${cib === undefined ? 'ping and ipfail in ha.cf' : 'ocf:pacemaker:ping with a location rule'}.`,
  });
};
