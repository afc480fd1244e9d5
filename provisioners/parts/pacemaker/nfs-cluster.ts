import { addressOn, type Topology } from '../../../lab/machines/topology.ts';
import type { PlanStep } from '../../../lab/stack/plans/plan.ts';
import type { Setting, Settings } from '../../../lab/stack.ts';
import { numberSetting, textSetting } from '../../../lab/stack/settings.ts';
import { common, first, second, servers } from '../cluster/machines.ts';
import { both, millisecondsBetween } from '../guest/setting-values.ts';
import { file, run, wait } from '../guest/steps.ts';
import { systemOf } from '../guest/system.ts';
import { nfsMountOptions } from '../nfs/nfs-client.ts';
import { corosyncUnitSteps } from './corosync-unit.ts';
import { corosyncConf, type CorosyncOptions } from './corosync.ts';
import { fenceDevices, fences, quorumPolicy } from './fencing.ts';
import type { ClusterConfiguration } from './pacemaker-cib.ts';
import { fencePeerStep, membersStep } from './pacemaker-steps.ts';

/** Steps and settings of clusters in which Pacemaker moves an NFS server. */

export const pacemakerLayout = {
  ...common,
  resource: 'nfs',
  serviceName: 'nfsvip',
  /** Where the clients mount the export. */
  clientMountPoint: '/mnt',
  /** Folder of the writers, below the export. */
  recordsFolder: 'lab',
  /** What Corosync, Pacemaker and its agents tell syslog, with microseconds. */
  clusterLog: '/var/log/ha-log',
  /** Where the plan leaves the configuration of Pacemaker. */
  cib: '/root/lab-cib.xml',
} as const;

/** Id of the constraint that brings the service up on the first server, and is deleted then. */
const firstPlace = 'first-place';

export function tokenSetting(ms: number): Setting {
  return {
    name: 'token',
    description:
      'Silence after which Corosync forms a new membership. A node that does not join within the consensus time, 1.2 ' +
      'times as long, counts as lost (corosync.conf(5)).',
    unit: 'ms',
    defaults: both(ms),
    schema: millisecondsBetween(500, 120_000),
  };
}

/** @param further networks besides `cluster` over which the servers hear each other */
export function clusterNodes(machines: Topology, further: readonly string[] = []): CorosyncOptions['nodes'] {
  return servers.map((name, n) => ({
    id: n + 1,
    name,
    address: addressOn(machines, name, 'cluster'),
    further: further.map((network) => addressOn(machines, name, network)),
  }));
}

interface CorosyncStart {
  logFile: string;
  atBoot: boolean;
  bootDelaySeconds: number;
  /** The remark on corosync.conf in the plan. */
  why?: string;
}

/** Configures Corosync, starts it with Pacemaker, and waits until all servers are members. */
export function corosyncSteps(
  nodes: CorosyncOptions['nodes'],
  settings: Settings,
  { logFile, atBoot, bootDelaySeconds, ...remark }: CorosyncStart,
): PlanStep[] {
  const tokenMs = numberSetting(settings, 'token');
  const conf = corosyncConf({ clusterName: 'lab', tokenMs, nodes, logFile, facility: 'local0' });
  const start = 'systemctl start pacemaker.service';
  return [
    file(servers, '/etc/corosync/corosync.conf', conf, remark),
    file(servers, '/etc/default/pacemaker', 'PCMK_logfacility=local0\n'),
    atBoot
      ? run(servers, 'Start Pacemaker, now and at every boot', [
          'systemctl enable --no-reload pacemaker.service',
          start,
        ])
      : run(servers, 'Start Pacemaker', [start]),
    membersStep(servers),
    ...corosyncUnitSteps(settings, bootDelaySeconds),
    ...(systemOf(settings).name === 'debian-12' ? [] : [fencePeerStep(servers)]),
  ];
}

/**
 * Completes a configuration that has the resources drbd-master and group-nfs. It adds fencing, ties the group to the promoted
 * replica, and chooses the first server.
 * @param score how strongly the first server is preferred
 */
export function nfsConfiguration(
  settings: Settings,
  score: string,
  own: ClusterConfiguration,
): ClusterConfiguration {
  const fenced = fences(settings);
  const devices = fenceDevices(fenced ? servers : []);
  return {
    ...own,
    properties: {
      'stonith-enabled': String(fenced),
      'no-quorum-policy': quorumPolicy(fenced),
      ...own.properties,
    },
    resources: [...own.resources, ...devices.resources],
    constraints: [
      {
        kind: 'colocation',
        resource: 'group-nfs',
        with: 'drbd-master',
        withRole: 'Promoted',
        score: 'INFINITY',
      },
      { kind: 'order', first: 'drbd-master', firstAction: 'promote', then: 'group-nfs' },
      ...own.constraints,
      ...devices.constraints,
      {
        kind: 'location',
        id: firstPlace,
        resource: 'drbd-master',
        role: 'Promoted',
        node: first,
        score,
      },
    ],
  };
}

/** @param afterwards a sentence on where the service runs without the constraint */
export function removeFirstPlaceStep(afterwards: string): PlanStep {
  return run(
    [first],
    'Remove the constraint that chose the first server',
    [`cibadmin --delete --xml-text '<rsc_location id="${firstPlace}"/>'`],
    { why: `It made the service start on ${first}. ${afterwards}` },
  );
}

const hasAddress = `ip -4 -o addr show dev ${common.nic} | grep -q ' ${common.service}/'`;

/** Waits until the first server exports a folder. @param further commands that must also succeed */
export function serviceRunsStep(exported: string, ...further: string[]): PlanStep {
  const isExported = `grep -q '^${exported}[[:space:]]' /var/lib/nfs/etab`;
  const conditions = [isExported, hasAddress, ...further, '[ "$(cat /proc/fs/nfsd/threads)" -gt 0 ]'];
  return wait([first], 'the service to run', `crm_mon -1; ${conditions.join(' && ')}`, {
    timeoutMs: 300_000,
  });
}

/** @param mount how a line of /proc/mounts with the replicated file system begins */
export function standbyStep(mount: string): PlanStep {
  const command = `cat /proc/drbd; grep -q ' ds:UpToDate/UpToDate ' /proc/drbd && ! ${hasAddress} && ! grep -q '^${mount} ' /proc/mounts`;
  return wait([second], 'the standby to hold nothing', command);
}

/** Returns the command that mounts a folder of the service on a client, unless it is mounted. */
export function mountCommand(folder: string, version: string, settings: Settings): string {
  const { clientMountPoint, serviceName } = pacemakerLayout;
  const options = nfsMountOptions(version, textSetting(settings, 'nfs.mountOptions'));
  return `mountpoint -q ${clientMountPoint} || mount -t nfs ${serviceName}:${folder} ${clientMountPoint} -o ${options}`;
}
