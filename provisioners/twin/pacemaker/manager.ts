import { secondsOf, valueOf, placeText } from '../../../lab/own-cluster/source.ts';
import { xmlOf, attribute, descendantsOf, type Element } from '../../../lab/util/xml/element.ts';
import type { PlanStep, Hopeless } from '../../../lab/stack/plans/plan.ts';
import type { Secrets, Settings } from '../../../lab/stack.ts';
import { phase } from '../../../lab/stack/phase-marker.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import { resourcesOf, startedBefore } from '../../../lab/own-cluster/resources.ts';
import { file, run, wait } from '../../parts/guest/steps.ts';
import { fenceAgentSteps } from '../../parts/pacemaker/fencing.ts';
import { longestBanMs, pacemaker } from '../../parts/pacemaker/manager.ts';
import { statusCommand } from '../../parts/pacemaker/pacemaker-status.ts';
import { idleCommand, membersStep, noFailedStartCommand } from '../../parts/pacemaker/pacemaker-steps.ts';
import { behaviourPath } from '../fencing/power-switch.ts';
import { slowBootSteps } from '../fencing/slow-boot.ts';
import { plainWord } from '../basics/input.ts';
import type { Layout } from '../layout/layout.ts';
import { clusterLog, type ManagerDesign, type TwinManager } from '../layout/manager-design.ts';
import { cibOf, initialLocationId, firstResourceOf } from './cib.ts';
import { corosyncConfOf } from './corosync.ts';
import { behaviourFile, fenceDelays, fenceLevels, fences, fenceSettings } from './fence-devices.ts';
import { ignoredSettingProblems } from './ignored-settings.ts';
import { leasePhases, leaseTerms } from './lease-wait.ts';
import { linkOptionsOf } from '../../../lab/own-cluster/formats/corosync/links.ts';
import { livePacemaker } from './live-changes.ts';
import { monitorLimits } from './pause-limits.ts';
import { loadCibSteps } from './load-cib.ts';
import { preferenceOf, stickinessOf } from './preference.ts';
import { sbdSettingProblems, sbdSteps, sbdTargets } from './sbd.ts';
import { startSteps } from './start-steps.ts';
import { corosyncOf } from '../../../lab/own-cluster/nodes.ts';
import { quorumDeviceOf, sbdOf } from '../../../lab/own-cluster/fencing.ts';
import type { HealthCheck } from '../../model/cluster-model.ts';
import { checkThat } from '../../parts/guest/conditions.ts';
import { sbdDisks } from '../storage/shared-disks.ts';
import { furtherTokenMsOf } from '../../../lab/software/corosync/timers.ts';
import { watchdogLimits } from '../../../lab/software/sbd/timers.ts';
import { dcDeadtimeSeconds } from '../../../lab/software/pacemaker/timers.ts';
import { failureTimeoutOf, pacemakerTimers } from './timers.ts';
import { parseXml } from '../../../lab/util/xml/parse.ts';

const startTimeoutSeconds = 180;

export const pacemakerManager: TwinManager = {
  software: ['Pacemaker', 'Corosync', 'resource-agents'],
  designOf,
};

function designOf(layout: Layout): ManagerDesign {
  const { cib } = layout.configuration;
  if (cib === undefined) throw new TypeError('a cluster with Pacemaker has a CIB');
  const { server: preferred, score } = preferenceOf(layout);
  const first = [preferred.node];
  const leader = firstResourceOf(layout);
  const quorumHelper = layout.networks.helpers.find(({ job }) => job === 'quorum');
  const memberOf = (name: string): string => layout.servers.find(({ node }) => node === name)?.member ?? name;
  return {
    title: 'Pacemaker',
    preferred,
    settings: fenceSettings(layout.configuration),
    validate: (settings) => [
      ...sbdSettingProblems(layout, settings),
      ...ignoredSettingProblems(layout, cib, preferred, settings),
    ],
    steps: (settings, secrets, serves) => [
      ...corosyncSteps(layout, settings, secrets),
      ...loadCibSteps(layout, first, xmlOf(cibOf(layout, cib, preferred, settings)), '--replace'),
      wait(first, 'the service to run', `${serves} || { sleep 2; crm_mon -1r; ss -ltn; false; }`, {
        timeoutMs: 1000 * startTimeoutSeconds,
        hopeless: givenUp(
          layout,
          timesOf(settings, /\.failure-timeout$/).some((each) => each > 0 && each < startTimeoutSeconds),
        ),
      }),
      wait(first, 'Pacemaker to be idle', idleCommand, { usualMs: 5000 }),
      run(first, 'Check that every resource could start', [noFailedStartCommand]),
      run(first, 'Remove the constraint that chose the first server', [
        `cibadmin --delete --xml-text '<rsc_location id="${initialLocationId}"/>'`,
      ]),
      wait(first, 'Pacemaker to be idle', idleCommand, { usualMs: 5000 }),
    ],
    live: livePacemaker(layout, cib, preferred),
    health: supportHealth(layout),
    started: ({ id }) => [['resource-started', id]],
    timers: (settings) => pacemakerTimers(layout, settings),
    model: (settings) => {
      const longest = (names: RegExp): number => Math.max(0, ...timesOf(settings, names));
      const base = pacemaker(settings, {
        networks: layout.networks.heartbeat.map(({ name }) => name),
        log: clusterLog,
        files: [],
        drbd: leader.primitive,
        promotable: plainWord(leader.outermost, 'the id', layout.mainFile),
        ...(!leader.isPromoted && { anyOf: layout.nodes }),
        furtherTokenMs: furtherTokenMsOf(layout.servers.length, settings),
        links: layout.servers.flatMap(({ configuration }) => linkOptionsOf(configuration)),
        ...(quorumHelper && { voteMs: numberSetting(settings, 'qdevice.sync_timeout') }),
        fences: fences(settings),
        fenceDelays: (victim) => fenceDelays(layout, victim, settings),
        failsBack: score > stickinessOf(layout),
        monitors: {
          intervalSeconds: longest(/\.monitor[\w-]*\.interval$/) + longest(/\.dampen$/),
          timeoutSeconds: longest(/\.monitor[\w-]*\.timeout$|^op_defaults\.timeout$/),
        },
        servers: layout.nodes,
        failureTimeouts: timesOf(settings, /\.failure-timeout$/),
        failureTimeoutOf: (id) => failureTimeoutOf(layout, id),
        joinDelaySeconds: dcDeadtimeSeconds,
        memberOf,
      });
      const afterBanMs = Math.max(0, ...base.waits.retryMs.resource.filter((ms) => ms <= longestBanMs));
      const failback = { server: preferred.node, nameInLog: preferred.member, afterBanMs };
      return {
        ...base,
        pauseLimits: [
          ...(base.pauseLimits ?? []),
          ...watchdogLimits(settings),
          ...monitorLimits(layout, settings),
        ],
        waits: { ...base.waits, ...(base.failsBack && { failback }) },
        networks: { ...base.networks, ...(quorumHelper && { quorum: quorumHelper.network }) },
        targets: {
          ...base.targets,
          ...sbdTargets(layout, settings),
          ...(quorumHelper && { quorumDevice: quorumHelper.name }),
          fenceLevels: (victim) => fenceLevels(layout, victim, settings),
        },
        phases: (takeover) => [
          ...(takeover.cause === 'planned' ? leasePhases(layout, takeover, settings) : []),
          ...base.phases(takeover),
          ...(leader.isAdded ? [phase('promote', { on: takeover.to })] : []),
        ],
        delays: (takeover, starts) => [
          ...base.delays(takeover, [...new Set(['promote', ...starts])]),
          ...(takeover.cause === 'planned' ? leaseTerms(layout, settings) : []),
        ],
      };
    },
  };
}

/** Returns the values, in seconds, of all settings whose names match. */
function timesOf(settings: Settings, names: RegExp): number[] {
  return Object.entries(settings).flatMap(([name, value]) =>
    names.test(name) ? [secondsOf(String(value)) || 0] : [],
  );
}

function corosyncSteps(layout: Layout, settings: Settings, secrets: Secrets): PlanStep[] {
  const { nodes, servers, configuration, storage, networks } = layout;
  const quorumHelpers = networks.helpers.filter(({ job }) => job === 'quorum').map(({ name }) => name);
  const dataServers = storage.dataServers.map(({ node }) => node);
  const options = corosyncOf(configuration)?.options;
  return [
    ...fenceAgentSteps(nodes),
    file(nodes, behaviourPath, behaviourFile(layout, settings)),
    ...(fences(settings) ? slowBootSteps(nodes, settings) : []),
    ...sbdSteps(layout, settings),
    ...quorumHelpers.map((name) =>
      run([name], 'Start the quorum device, now and at every boot', [
        `echo 'COROSYNC_QNETD_OPTIONS="-s off -p ${Number(valueOf(options, 'quorum.device.net.port') ?? 5403)}"' >/etc/default/corosync-qnetd`,
        'systemctl enable --now corosync-qnetd.service',
      ]),
    ),
    ...servers.map((server) =>
      file([server.node], '/etc/corosync/corosync.conf', corosyncConfOf(layout, server, settings)),
    ),
    // Corosync needs a key of at least 128 bytes, so the secret is repeated.
    file(
      nodes,
      valueOf(options, 'totem.keyfile') ?? '/etc/corosync/authkey',
      (secrets['authkeys'] ?? '').repeat(8),
      { mode: 0o400, secret: true },
    ),
    ...(storage.resources.length === 0
      ? []
      : [run(dataServers, 'Leave DRBD to Pacemaker', ['drbdadm down all'])]),
    ...startSteps(layout),
    ...quorumHelpers.map(() => wait(nodes, 'the servers to reach the quorum device', hasVoteCommand)),
    membersStep(nodes),
  ];
}

/**
 * Ends the wait for the service early after either of two failures from which Pacemaker does not recover:
 * - A resource that the service address needs returns "not configured" (6), which bans it from every server.
 * - A start has failed, and the cluster is idle with all servers online. Until then, fencing could still
 *   clear the failure.
 * @param mayRetry whether a failure-timeout may clear a failure before the wait ends
 */
export function givenUp({ configuration, address }: Layout, mayRetry: boolean): Hopeless {
  const needed = [address, ...startedBefore(configuration, address)].map(({ id }) => id);
  return async ({ seen, ask }) => {
    if (!/Failed \w+ Actions|UNCLEAN|OFFLINE/.test(seen)) return undefined;
    const status = (await ask(`${idleCommand}; ${statusCommand}`)) ?? '';
    const root = parseXml(status);
    const isUnsettled = (node: Element): boolean =>
      attribute(node, 'online') === 'false' ||
      ['unclean', 'pending'].some((name) => attribute(node, name) === 'true');
    const isSettled = status.includes('S_IDLE') && !descendantsOf(root, 'node').some(isUnsettled);
    const failures = descendantsOf(root, 'failure').map(
      ({ attributes: { op_key = '', node = '', exitcode, task } }) => ({
        id: op_key.replace(/_[a-z]+_\d+$/, ''),
        node,
        exitcode,
        task,
      }),
    );
    const { id, node = '' } =
      failures.find(
        (each) => (each.exitcode === '6' && needed.includes(each.id)) || (each.task === 'start' && isSettled),
      ) ?? {};
    if (id === undefined || mayRetry) return undefined;
    const at = resourcesOf(configuration).find((each) => each.id === id)?.at;
    return {
      reason: `Pacemaker cannot start ${id}${at ? ` (${placeText(at)})` : ''} on ${node}`,
      resource: id,
    };
  };
}

const hasVoteCommand = "corosync-qdevice-tool -s | grep -q '^State:.*Connected'";

/** Checks the quorum device and SBD. A failover may need them, but Pacemaker does not report them. */
function supportHealth(layout: Layout): HealthCheck | undefined {
  const { configuration, nodes } = layout;
  const sbdCommand = [
    'systemctl -q is-active sbd.service',
    ...sbdDisks(layout).map(({ path }) => `sbd -d ${path} dump >/dev/null`),
  ].join(' && ');
  const conditions: [what: string, failure: string, command: string][] = [];
  if (quorumDeviceOf(configuration) !== undefined)
    conditions.push(['reaches the quorum device', 'does not reach the quorum device', hasVoteCommand]);
  if (sbdOf(configuration) !== undefined)
    conditions.push(['runs SBD', 'does not run SBD, or cannot read its disks', sbdCommand]);
  if (conditions.length === 0) return undefined;
  return async (lab, { signal }) =>
    await Promise.all(
      nodes.flatMap((node) =>
        conditions.map(([what, failure, command]) =>
          checkThat(`${node} ${what}`, `${node} ${failure}`, async () => {
            const { status, stdout, stderr } = await lab
              .machine(node)
              .exec(command, { timeoutMs: 30_000, allowFailure: true, signal });
            return status === 0
              ? []
              : [`${stdout} ${stderr}`.replace(/\s+/g, ' ').trim() || `'${command}' fails`];
          }),
        ),
      ),
    );
}
