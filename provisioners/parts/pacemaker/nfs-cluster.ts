import { addressOn, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting, textSetting } from '../../../lab/stack/settings.ts';
import { common, first, second, servers } from '../cluster/machines.ts';
import { millisecondsBetween } from '../../../lab/stack/setting-values.ts';
import { file, run, wait, enableAndStart } from '../guest/steps.ts';
import { systemOf } from '../guest/system.ts';
import { nfsMountOptions } from '../nfs/nfs-client.ts';
import { bootDelaySteps, stopTogetherSteps } from './corosync-unit.ts';
import { corosyncConf } from './corosync.ts';
import { fences, quorumPolicy, fenceBan, fenceResource } from './fencing.ts';
import { cibXml, follows, locationRule, type ClusterConfiguration } from './pacemaker-cib.ts';
import { fencePeerStep, membersStep } from './pacemaker-steps.ts';

/** Steps and settings of clusters in which Pacemaker moves an NFS server. */

export const pacemakerLayout = {
  ...common,
  resource: 'nfs',
  serviceName: 'nfsvip',
  clientMountPoint: '/mnt',
  /** The folder below the export to which the clients write. */
  recordsFolder: 'lab',
  /** The syslog messages of Corosync, Pacemaker and its agents, with timestamps in microseconds. */
  clusterLog: '/var/log/ha-log',
  /** The file to which the CIB is written before it is loaded. */
  cib: '/root/lab-cib.xml',
} as const;

/** The id of the temporary constraint that makes the service start on the first server. */
const initialLocationId = 'first-place';

export function tokenSetting(ms: number): Setting {
  return {
    name: 'token',
    description:
      'How long Corosync waits for the token before it forms a new membership. A node that does not join within the ' +
      'consensus time (1.2 × token) counts as lost (corosync.conf(5)).',
    unit: 'ms',
    defaults: { current: ms },
    schema: millisecondsBetween(500, 120_000),
  };
}

const nodes = servers.map((name, n) => ({ id: n + 1, name }));

interface CorosyncStart {
  logFile: string;
  atBoot: boolean;
  bootDelaySeconds: number;
  /** The explanation that `lab plan` prints with corosync.conf. */
  why?: string;
}

/** Configures Corosync on all networks, starts it with Pacemaker, and waits until all servers are members. */
export function corosyncSteps(
  machines: Topology,
  settings: Settings,
  { logFile, atBoot, bootDelaySeconds, ...remark }: CorosyncStart,
): PlanStep[] {
  const tokenMs = numberSetting(settings, 'token');
  const members = nodes.map((node) => ({
    ...node,
    addresses: machines.networks.map(({ name }) => addressOn(machines, node.name, name)),
  }));
  const conf = corosyncConf({ tokenMs, nodes: members, logFile, facility: 'local0' });
  return [
    file(servers, '/etc/corosync/corosync.conf', conf, remark),
    file(servers, '/etc/default/pacemaker', 'PCMK_logfacility=local0\n'),
    atBoot
      ? run(servers, 'Start Pacemaker, now and at every boot', enableAndStart('pacemaker.service'))
      : run(servers, 'Start Pacemaker', ['systemctl start pacemaker.service']),
    membersStep(servers),
    ...stopTogetherSteps(settings),
    ...bootDelaySteps(bootDelaySeconds),
    ...(systemOf(settings).name === 'debian-12' ? [] : [fencePeerStep(servers)]),
  ];
}

/**
 * Returns the CIB for a configuration that has the resources drbd-master and group-nfs. It adds fencing, ties
 * the group to the promoted replica, and makes the service start on the first server.
 */
export function nfsCib(
  settings: Settings,
  {
    initialLocationScore: score,
    ...own
  }: Omit<ClusterConfiguration, 'nodes'> & { initialLocationScore: string },
): string {
  const fenced = fences(settings);
  const victims = fenced ? servers : [];
  const isFirst = { id: `${initialLocationId}-node`, attribute: '#uname', operation: 'eq', value: first };
  return cibXml({
    properties: {
      'stonith-enabled': String(fenced),
      'no-quorum-policy': quorumPolicy(fenced),
      ...own.properties,
    },
    defaults: own.defaults,
    nodes,
    resources: [...own.resources, ...victims.map(fenceResource)],
    constraints: [
      ...follows('group-nfs', 'drbd-master', 'promote'),
      ...own.constraints,
      ...victims.map(fenceBan),
      locationRule(initialLocationId, 'drbd-master', { role: 'Promoted', score }, isFirst),
    ],
  });
}

function loadConfigurationStep(settings: Settings): PlanStep {
  const { cib } = pacemakerLayout;
  const push = `cibadmin --replace --scope configuration --xml-file ${cib}`;
  const title = 'Verify and load the configuration';
  if (!fences(settings)) return run([first], title, [`crm_verify --xml-file ${cib}`, push]);
  const verify = `sed '/name="stonith-enabled"/s/value="true"/value="false"/' ${cib} | crm_verify --xml-pipe`;
  return run([first], title, [verify, push], {
    why: 'The file contains no server state. With STONITH enabled, crm_verify would warn that both servers need fencing.',
  });
}

/**
 * Loads the CIB and waits until the first server exports a folder. Then removes the constraint that chose
 * that server, and waits until the standby holds no resources.
 * @param start.checks further commands that must succeed on the first server
 * @param start.afterwards a sentence for the plan that says where the service runs once the constraint is
 *   removed
 * @param start.mount the start of the line in /proc/mounts that must be absent on the standby
 */
export function startServiceSteps(
  settings: Settings,
  start: { exported: string; checks?: readonly string[]; afterwards: string; mount: string },
): PlanStep[] {
  const { exported, checks = [], afterwards, mount } = start;
  const hasAddress = `ip -4 -o addr show dev ${common.nic} | grep -q ' ${common.service}/'`;
  const isExported = `grep -q '^${exported}[[:space:]]' /var/lib/nfs/etab`;
  const serves = [isExported, hasAddress, ...checks, '[ "$(cat /proc/fs/nfsd/threads)" -gt 0 ]'].join(' && ');
  const isIdle = `grep -q ' ds:UpToDate/UpToDate ' /proc/drbd && ! ${hasAddress} && ! grep -q '^${mount} ' /proc/mounts`;
  const remove = `cibadmin --delete --xml-text '<rsc_location id="${initialLocationId}"/>'`;
  return [
    loadConfigurationStep(settings),
    wait([first], 'the service to run', `crm_mon -1; ${serves}`, { timeoutMs: 300_000 }),
    run([first], 'Remove the constraint that chose the first server', [remove], {
      why: `It made the service start on ${first}. ${afterwards}`,
    }),
    wait([second], 'the standby to be idle', `cat /proc/drbd; ${isIdle}`),
  ];
}

/** Returns the command that mounts a folder of the service on a client, unless it is mounted. */
export function mountCommand(folder: string, version: string, settings: Settings): string {
  const { clientMountPoint, serviceName } = pacemakerLayout;
  const options = nfsMountOptions(version, textSetting(settings, 'nfs.mountOptions'));
  return `mountpoint -q ${clientMountPoint} || mount -t nfs ${serviceName}:${folder} ${clientMountPoint} -o ${options}`;
}
