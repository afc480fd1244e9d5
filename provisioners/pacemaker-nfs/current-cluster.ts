import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { serversOf } from '../../lab/machines/topology.ts';
import { file, packages, wait } from '../parts/guest/steps.ts';
import { fenceAgentSteps, fences } from '../parts/pacemaker/fencing.ts';
import { cibXml } from '../parts/pacemaker/pacemaker-cib.ts';
import { idleCommand, loadConfigurationStep } from '../parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import { clusterNodes, corosyncSteps, removeFirstPlaceStep } from '../parts/pacemaker/nfs-cluster.ts';
import { layout, machines } from './layout.ts';
import { clusterConfiguration } from './resources.ts';
import { bootDelayOf } from './settings.ts';

const servers = serversOf(machines).map((node) => node.name);
const nodes = clusterNodes(machines, ['crossover']);
const first = layout.preferred;
const standbys = servers.filter((name) => name !== first);

/** Corosync, the agents, Pacemaker. */
export function clusterSections(settings: Settings): PlanSection[] {
  return [corosync(settings), agents(settings), pacemaker(settings)];
}

function corosync(settings: Settings): PlanSection {
  return {
    title: 'Corosync',
    text: 'The servers hear each other over both networks, so the failure of one network is not the loss of a server. Pacemaker also starts Corosync.',
    steps: [
      packages(servers, ['pacemaker', 'pacemaker-cli-utils', 'corosync', 'resource-agents', 'iptables']),
      ...corosyncSteps(nodes, settings, {
        logFile: layout.corosyncLog,
        atBoot: true,
        bootDelaySeconds: bootDelayOf(settings),
      }),
    ],
  };
}

function agents(settings: Settings): PlanSection {
  return {
    title: 'Agents',
    text: fences(settings)
      ? 'Before a server takes over, the host switches the lost server off and on, so that it can no longer write. Each server reaches the host through a port that needs no network.'
      : 'There is no fence agent.',
    steps: [portblockStep(servers), ...(fences(settings) ? fenceAgentSteps(servers) : [])],
  };
}

function pacemaker(settings: Settings): PlanSection {
  const { cib, device, exported, mountPoint, nic, service } = layout;
  return {
    title: 'Pacemaker',
    text: 'One file contains all properties, resources and constraints. They are loaded together, so nothing starts before its constraints are known.',
    steps: [
      file([first], cib, cibXml(clusterConfiguration(settings, nodes))),
      loadConfigurationStep(first, cib, fences(settings)),
      wait(
        [first],
        'the service to run',
        `crm_mon -1; grep -q '^${exported}[[:space:]]' /var/lib/nfs/etab && ` +
          `ip -4 -o addr show dev ${nic} | grep -q ' ${service}/' && ` +
          '[ "$(cat /proc/fs/nfsd/threads)" -gt 0 ]',
        { timeoutMs: 300_000 },
      ),
      removeFirstPlaceStep('From now on, the service stays where it is.'),
      wait(
        standbys,
        'the standby to hold nothing',
        `cat /proc/drbd; grep -q ' ds:UpToDate/UpToDate ' /proc/drbd && ! ip -4 -o addr show dev ${nic} | grep -q ' ${service}/' && ! grep -q '^${device} ${mountPoint} ' /proc/mounts`,
      ),
      wait([first], 'Pacemaker to be idle', idleCommand),
    ],
  };
}
