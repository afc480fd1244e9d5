import type { Configuration } from '../cluster.ts';
import type { Resource } from '../model/resource.ts';
import { fenceOutcomeOf, isHypervisorAgent, type FenceOutcome } from '../fence-outcome.ts';
import { isFencingOff, isFencingUnknown, watchdogPropertyOf, devicesThatCanFence } from '../fencing.ts';
import { clusterMembersOf, hasUnknownMembers } from '../nodes.ts';
import { managerOf, monitorsOf, outermostOf, resourceLinesOf, resourcesOf } from '../resources.ts';
import { counted } from '../../util/text/counted.ts';
import { servicesOf, type Answers, type Simulation, type Simulations } from './ask/answers.ts';
import { canFailOver, outcomeOf, resourcesOn } from './ask/outcome.ts';
import { keepsFromStarting, type AuditFinding } from './finding.ts';
import { words } from '../../util/text/words.ts';
import { maskRow, type Row } from './summary.ts';
import { managerFactsOf } from '../managers.ts';
import { fenceMethodOf } from '../fence-agents.ts';

/** ask-scheduler.py fails only this many services one at a time. The other results may affect each other. */
const servicesThatFailAlone = 8;
const maxIdsInList = 6;

const idsThatMayChangeOutcome = words(`
  votes sbd-without-majority watchdog-before-vote fence-delay-eats-timeout quorum-of-two policy-without-handler without-notify
  not-tied-to-data not-replicated rejected unguarded-disk starts-at-boot`);

/** Names resources. A long list names their groups instead, so that no service is left out. */
function idsOf(resources: readonly Resource[]): string {
  const named = resources.length > maxIdsInList ? resources.map(outermostOf) : resources;
  return [...new Set(named.map(({ id }) => id))].join(', ');
}

/** Returns what Pacemaker or heartbeat does after each failure, assuming that quorum and the agents work. */
export function failureOutcomes(
  configuration: Configuration,
  { simulations }: Answers,
  findings: readonly AuditFinding[],
): Row[] {
  if (managerFactsOf(configuration)?.hasAgents !== true) return [];
  const idsAmong = (some: readonly AuditFinding[]): string =>
    [...new Set(some.map(({ id }) => id))].join(', ');
  const fatal = findings.filter(keepsFromStarting);
  if (fatal.length > 0) return [['any', `unknown, because not everything starts; see ${idsAmong(fatal)}`]];
  if (hasUnknownMembers(configuration))
    return [['any', 'unknown, because a placeholder stands for the nodes']];
  // Without a device the real cluster does not start, but the simulation does, because it gets a dummy.
  const hasDevice =
    resourcesOf(configuration, 'fence').length > 0 || watchdogPropertyOf(configuration) !== undefined;
  if (configuration.cib !== undefined && !hasDevice && !isFencingOff(configuration)) {
    const fencing = isFencingUnknown(configuration) ? 'may be on' : 'is on';
    return [['any', `unknown, because fencing ${fencing} and lab has found no fence device`]];
  }
  const rows =
    simulations === undefined
      ? heartbeatRows(configuration, findings)
      : pacemakerRows(configuration, simulations);
  const doubts = findings.filter(
    ({ id, severity }) => severity === 'serious' && idsThatMayChangeOutcome.includes(id),
  );
  if (rows.length > 0 && doubts.length > 0)
    rows.push(['but', `some findings may change the outcome; see ${idsAmong(doubts)}`]);
  return rows.map(maskRow);
}

const needsOperator = 'the rest happens only if an operator confirms that it is off';

function heartbeatRows(configuration: Configuration, findings: readonly AuditFinding[]): Row[] {
  const nodes = clusterMembersOf(configuration).map(({ name }) => name);
  if (managerOf(configuration) !== 'heartbeat' || nodes.length !== 2) return [];
  const lines = resourceLinesOf(configuration);
  const failsBack = findings.some(({ id }) => id === 'fails-back');
  const devices = (configuration.haCf ?? []).filter(
    ({ name }) => name === 'stonith' || name === 'stonith_host',
  );
  const isManual = devices.some(({ value }) =>
    value.split(' ').some((type) => fenceMethodOf({ type, params: [] }) === 'operator'),
  );
  const condition = isManual ? `${needsOperator}; ` : '';
  return nodes.map((node, n) => {
    const own = lines.filter((line) => line.node.toLowerCase() === node.toLowerCase());
    const ids = own.flatMap(({ resources }) => resources.map(({ id }) => id));
    const other = nodes[1 - n] ?? '';
    if (ids.length === 0) return [node, `${condition}${other} takes over whatever has moved to it`];
    const onReturn = failsBack ? 'it takes them back when it returns' : 'nothing moves when it returns';
    return [node, `${condition}${other} takes over ${ids.join(', ')}; ${onReturn}`];
  });
}

function pacemakerRows(
  configuration: Configuration,
  { byNode, otherPlacements, failures }: Simulations,
): Row[] {
  if (byNode.length === 0) return [];
  const nodes = byNode.map(({ node }) => node);
  const members = clusterMembersOf(configuration).map(({ name }) => name);
  const nodeRows = byNode.flatMap((first) => {
    const fencing = first.isFenced ? fenceOutcomeOf(configuration, first.node, nodes) : undefined;
    // The simulation makes up the names that the files lack, and no device lists those.
    if (fencing?.kind === 'impossible' && !members.includes(first.node))
      return [[first.node, 'unknown, because the files do not name all nodes'] as const];
    if (fencing?.kind === 'impossible') return [[first.node, unfenceableText(configuration)] as const];
    const devices = devicesThatCanFence(configuration, first.node, nodes);
    const isManual =
      fencing?.kind === 'fenced' &&
      devices.length > 0 &&
      devices.every((each) => fenceMethodOf(each) === 'operator');
    const others = otherPlacements.filter(({ node }) => node === first.node);
    return [
      [
        first.node,
        `${isManual ? needsOperator : fencingText(first.node, fencing)}; ${takeoverText(first)}`,
      ] as const,
      ...others.map(
        (each) => [each.node, `if it runs ${idsOf(resourcesOn(each))}: ${takeoverText(each)}`] as const,
      ),
    ];
  });
  const told = new Set([...byNode, ...otherPlacements].flatMap(resourcesOn));
  const started = new Set(byNode.flatMap(({ start }) => start.map(({ resource }) => resource)));
  const untold = resourcesOf(configuration).filter((each) => canFailOver(each) && !told.has(each));
  const unmonitored = servicesOf(configuration).filter(
    (each) => started.has(each) && monitorsOf(each).length === 0,
  );
  const unlisted = failures.length - servicesThatFailAlone;
  return [
    ...nodeRows,
    ...failures.slice(0, servicesThatFailAlone).map(failureRow),
    ...(unlisted > 0
      ? [['others', `${counted(unlisted, 'more service')}; a finding names any that stays down`] as const]
      : []),
    ...unmonitored.map(({ id }): Row => [id, 'nothing happens, because it has no monitor']),
    ...[...Map.groupBy(untold, (each) => outermostOf(each).id).values()].map(([first]): Row => [
      first.id,
      started.has(first) ? 'the failure of its node was not simulated' : 'it does not run in the first place',
    ]),
  ];
}

function failureRow({ resource, from, to }: Simulations['failures'][number]): Row {
  if (to === undefined) return [resource.id, 'it stays down'];
  return [resource.id, to === from ? 'it is restarted on the same node' : 'it moves to another node'];
}

function unfenceableText({ cib }: Configuration): string {
  if (cib?.isPartial === true)
    return 'lab has found no device that can fence it; without one, nothing takes over';
  return 'it cannot be fenced, so nothing takes over';
}

function fencingText(
  node: string,
  outcome: Exclude<FenceOutcome, { kind: 'impossible' }> | undefined,
): string {
  switch (outcome?.kind) {
    case undefined:
      return 'it is not fenced';
    case 'fenced':
      return 'it is fenced';
    case 'fenced-by-name':
      return `it is fenced only if ${isHypervisorAgent(outcome.device) ? 'the hypervisor' : outcome.device.id} knows it as ${node}`;
    case 'pretended':
      return `it is not really fenced, but ${outcome.device.id} reports that it is`;
    case 'unreliable':
      return `the rest happens only if ${outcome.device.id} (${outcome.device.type}) reports it as fenced`;
  }
}

function takeoverText(simulation: Simulation): string {
  const { moved, down, displaced, back, attracted } = outcomeOf(simulation);
  if (moved.length + down.length + displaced.length + attracted.length === 0) return 'nothing has to move';
  const parts = [...Map.groupBy(moved, ({ node }) => node)].map(
    ([node, taken]) => `${node} takes over ${idsOf(taken.map(({ resource }) => resource))}`,
  );
  if (down.length > 0) parts.push(`no node takes over ${idsOf(down)}`);
  if (displaced.length > 0) parts.push(`Pacemaker stops ${idsOf(displaced)} on the remaining nodes`);
  if (back.length > 0) parts.push(`it takes ${idsOf(back)} back when it returns`);
  if (attracted.length > 0) parts.push(`it takes over ${idsOf(attracted)} when it returns`);
  if (moved.length > 0 && back.length + attracted.length + displaced.length === 0)
    parts.push('nothing moves when it returns');
  return parts.join('; ');
}
