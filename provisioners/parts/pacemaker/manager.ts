import { tokenRetransmitMs, detectionMs, survivedPauseMs } from '../../../lab/software/corosync/timers.ts';
import type { Health, Settings } from '../../../lab/stack.ts';
import type { FaultTargets, OperatorCommand } from '../../../lab/stack/fault-targets.ts';
import { numberSetting } from '../../../lab/stack/settings.ts';
import type { Manager } from '../../model/cluster-model.ts';
import { commandOn } from '../../model/fault-targets.ts';
import { othersThan } from '../../model/server-state.ts';
import { condition, conditionFromProblems } from '../guest/conditions.ts';
import { parsePacemakerLine } from '../../../lab/software/pacemaker/log.ts';
import { parseStatus, statusCommand, type ClusterStatus } from './pacemaker-status.ts';
import { firstPhases } from './pacemaker-takeover.ts';
import {
  takeoverDelays,
  dcDeadtimeOf,
  waitsOf,
  type WaitOptions,
} from '../../../lab/software/pacemaker/timers.ts';

export interface PacemakerOptions extends WaitOptions {
  networks: readonly string[];
  log: string;
  /** Additional files to save with the record of a run. */
  files: readonly string[];
  /** The id of the promotable clone of DRBD. */
  promotable: string;
  /**
   * Set if there is no DRBD: the servers that may run the service. `promotable` is then the id of the service
   * itself.
   */
  anyOf?: readonly string[];
  failsBack?: boolean;
  /** Returns the failure-timeout of one resource, or 0. Needed only if the resources differ. */
  failureTimeoutOf?: (resource: string) => number;
  /** Returns Pacemaker's name for a server. */
  memberOf?: (server: string) => string;
}

/**
 * A ban that lasts longer than this is treated as permanent, so runs do not wait for the failback after it.
 */
export const longestBanMs = 15 * 60_000;

/** Pacemaker 2.1 or 3.0 with Corosync 3.1. */
export function pacemaker(settings: Settings, options: PacemakerOptions): Manager {
  const { log, promotable, memberOf = (server: string) => server, joinDelaySeconds = 0 } = options;
  const hasSpareLink = options.networks.length > 1;
  return {
    name: 'pacemaker',
    packages: ['corosync', 'pacemaker', 'resource-agents'],
    logs: [log],
    parse: parsePacemakerLine,
    files: [log, '/var/log/pacemaker/pacemaker.log', '/etc/corosync/corosync.conf', ...options.files],
    status: (server, others) => ({
      commands: { cluster: statusCommand, ...(hasSpareLink && { links: 'corosync-cfgtool -s' }) },
      read: (output) => {
        const conditions = statusConditions(output('cluster'), server, others, memberOf);
        const areAllOnline = conditions[0]?.ok === true;
        return hasSpareLink && areAllOnline
          ? [...conditions, linkCondition(output('links'), server)]
          : conditions;
      },
    }),
    obstacles: (server) => ({
      commands: { cluster: statusCommand },
      read: (output) =>
        (parseStatus(output('cluster'))?.bans ?? [])
          .filter(({ node }) => node === memberOf(server))
          .map((ban) => banCondition(ban, server, options)),
    }),
    networks: { heartbeat: options.networks },
    targets: {
      clusterService: 'pacemaker',
      revive: (node) =>
        commandOn(node, `the operator starts Pacemaker on ${node}`, 'systemctl start pacemaker'),
      clearFailures: (node) =>
        commandOn(
          node,
          `the failures on ${node} are cleared`,
          'crm_resource --cleanup --node "$(crm_node --name)"',
        ),
      daemons: ['corosync', 'pacemakerd'].map((process) => ({ process, service: 'pacemaker' })),
      fences: options.fences,
      bootAlone: {
        waitMs: 1000 * dcDeadtimeOf(settings),
        from: `dc-deadtime=${dcDeadtimeOf(settings)}s of Pacemaker, which spends that long looking for an existing controller`,
      },
      moves: movesOf(promotable, options.anyOf, memberOf),
    },
    detectionMs: detectionMs(settings, options),
    heartbeatIntervalMs: tokenRetransmitMs(numberSetting(settings, 'token')),
    pauseLimits: [{ ms: survivedPauseMs(settings, options) }],
    failsBack: options.failsBack ?? false,
    joinSeconds: detectionMs(settings, options) / 1000 + joinDelaySeconds,
    waits: waitsOf(settings, options),
    phases: (takeover) => firstPhases(takeover, settings, options),
    delays: (takeover, starts) => takeoverDelays(takeover, settings, options, starts),
  };
}

/**
 * Returns commands that move the service with bans, which last until they are cleared (crm_resource(8)). A
 * location preference would not work, because it cannot outweigh an infinite stickiness. With DRBD, bans the
 * active server from the promoted role. Without DRBD, `anyOf` lists the servers that may run the service, and
 * all but the destination are banned.
 */
function movesOf(
  resource: string,
  anyOf: readonly string[] | undefined,
  memberOf: (server: string) => string,
): FaultTargets['moves'] {
  const clear = `crm_resource --clear --resource ${resource}`;
  const ban = (node: string): string =>
    `crm_resource --ban --resource ${resource}${anyOf === undefined ? ' --promoted' : ''} --node ${memberOf(node)}`;
  const moveTo = (to: string, commands: readonly string[]): OperatorCommand =>
    commandOn(to, `the operator moves the service to ${to}`, commands.join(' && '));
  const forget = (node: string): OperatorCommand => commandOn(node, 'the operator lifts the ban', clear);
  if (anyOf === undefined)
    return {
      standby: (from) => commandOn(from, `the operator moves the service away from ${from}`, ban(from)),
      takeover: (to, from) => moveTo(to, [clear, ban(from)]),
      forget,
    };
  const pinTo = (to: string): OperatorCommand =>
    moveTo(to, [`${clear} --node ${memberOf(to)}`, ...othersThan(to, anyOf).map(ban)]);
  return { standby: (from) => pinTo(othersThan(from, anyOf)[0] ?? from), takeover: pinTo, forget };
}

/**
 * Returns the health condition for a ban. It passes, with a note, if an operator set the ban, or if it
 * expires within `longestBanMs`.
 */
function banCondition(
  { resource, cause }: ClusterStatus['bans'][number],
  server: string,
  { failureTimeouts, failureTimeoutOf }: PacemakerOptions,
): Health[number] {
  const seconds = failureTimeoutOf?.(resource) ?? failureTimeouts[0] ?? 0;
  const expires = cause === 'failures' && seconds > 0 && 1000 * seconds <= longestBanMs;
  const end = expires ? `failure-timeout=${seconds}s expires` : "you run 'crm_resource --cleanup'";
  const why = {
    failures: `for its failures, until ${end}`,
    'fence-peer': "by DRBD's fence-peer handler",
    move: "by a manual move, until you run 'crm_resource --clear'",
  }[cause];
  const problem = `${resource} is banned from ${server} ${why}`;
  const ok = expires || cause === 'move';
  // The fence-peer handler lifts its own ban after the resync.
  const needsOperator = !ok && cause === 'failures';
  return {
    what: `${server} has no lasting ban`,
    ok,
    found: problem,
    problem,
    ...(needsOperator && { needsOperator }),
  };
}

/** Checks the output of `corosync-cfgtool -s`. Pacemaker reports no problem as long as one link works. */
function linkCondition(output: string, server: string): Health[number] {
  const what = `${server} has all its links`;
  const links = output.split('LINK ID ').slice(1);
  if (links.length === 0) return condition(what, output, `${server} could not check the links of Corosync`);
  const dead = links.filter((link) => link.includes('disconnected')).map((link) => `link ${parseInt(link)}`);
  return conditionFromProblems(what, `Corosync on ${server} has lost a connection`, dead);
}

function statusConditions(
  xml: string,
  server: string,
  others: readonly string[],
  memberOf: (server: string) => string,
): Health {
  const allOnline = `${server} sees ${others.join(', ')} online, with quorum`;
  const noFailures = `${server}: no resource has failed`;
  const status = parseStatus(xml);
  if (status === undefined)
    return [allOnline, noFailures].map((what) =>
      condition(what, 'Pacemaker does not respond', `Pacemaker on ${server} does not respond`),
    );
  const { online, quorate } = status;
  const failures = status.failing.join('; ');
  const absent = [server, ...others].filter((each) => !online.includes(memberOf(each))).sort();
  return [
    condition(
      allOnline,
      `online: ${online.join(', ') || 'nobody'}; ${quorate ? 'with' : 'without'} quorum`,
      [
        ...absent.map((each) => `${each} is not online`),
        ...(quorate ? [] : [`${server} has no quorum`]),
      ].join('; '),
    ),
    condition(noFailures, failures || 'none', failures !== '' && `Pacemaker reports ${failures}`),
  ];
}
