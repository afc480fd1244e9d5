import { posix } from 'node:path';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, textSetting } from '../../lab/stack/settings.ts';
import { first, servers } from '../parts/cluster/machines.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { bootDelaySeconds } from '../parts/pacemaker/corosync-unit.ts';
import { fenceAgentSteps, fences } from '../parts/pacemaker/fencing.ts';
import {
  clusterNodes,
  corosyncSteps,
  removeFirstPlaceStep,
  serviceRunsStep,
  standbyStep,
} from '../parts/pacemaker/nfs-cluster.ts';
import { mendAgent } from '../parts/pacemaker/nfsserver-agent.ts';
import { cibXml } from '../parts/pacemaker/pacemaker-cib.ts';
import { idleCommand, loadConfigurationStep } from '../parts/pacemaker/pacemaker-steps.ts';
import { portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import { section } from './article.ts';
import { layout, topology } from './layout.ts';
import { clusterConfiguration } from './resources.ts';
import { hasPortblock } from './safeguards.ts';

const nodes = clusterNodes(topology());

/** Corosync, the agent, Pacemaker. */
export function clusterSections(settings: Settings): PlanSection[] {
  return [
    corosync(settings),
    agent(),
    ...(fences(settings) ? [fencing()] : []),
    ...(hasPortblock(settings) ? [portblock()] : []),
    pacemaker(settings),
  ];
}

function corosync(settings: Settings): PlanSection {
  return {
    title: 'Corosync',
    articleSection: section.corosync,
    text: 'Pacemaker also starts Corosync.',
    steps: [
      run(servers, 'Create the log folder', [`mkdir -p ${posix.dirname(layout.corosyncLog)}`]),
      ...corosyncSteps(nodes, settings, {
        logFile: layout.corosyncLog,
        atBoot: flagSetting(settings, 'autostart'),
        bootDelaySeconds: bootDelaySeconds(settings),
        why: 'Unlike in the article, nodes have names, and the log also goes to syslog. rrp_mode, bindnetaddr and mcastaddr are not needed with udpu and a node list.',
      }),
    ],
  };
}

function agent(): PlanSection {
  return {
    title: 'Resource agent of the NFS server',
    articleSection: section.monitorStarts,
    text: 'In CentOS 7.2 the monitor action of this agent could start the NFS server. If the installed version does that, it is patched as in the article.',
    steps: [
      run(servers, 'Patch the agent if its monitor action starts daemons', mendAgent(layout.nfsserverAgent), {
        why: 'The article does this last. Here it comes before the resources, so that monitoring cannot start a second server on the standby.',
      }),
    ],
  };
}

function fencing(): PlanSection {
  return {
    title: 'Fencing',
    text: 'This is not in the article. Before a server takes over, the host switches the lost server off and on, so that it can no longer write. Each server reaches the host through a port that needs no network.',
    steps: fenceAgentSteps(servers),
  };
}

function portblock(): PlanSection {
  return {
    title: 'Closing the port of NFS',
    text: 'This is not in the article. While the service moves, clients get no answer instead of an error.',
    steps: [packages(servers, ['iptables']), portblockStep(servers)],
  };
}

function pacemaker(settings: Settings): PlanSection {
  const { device, mountPoint, cib } = layout;
  const exported = textSetting(settings, 'nfsserver') === 'cloned' ? mountPoint : layout.exported;
  return {
    title: 'Pacemaker',
    articleSection: section.pacemaker,
    text: 'One file contains all properties, resources and constraints of the article. They are loaded together, so nothing starts before its constraints are known.',
    steps: [
      file([first], cib, cibXml(clusterConfiguration(settings, nodes)), {
        why: 'Pacemaker 2.1 calls the roles of DRBD Promoted and Unpromoted. The group follows the Promoted instance; in the article it is the other way round.',
      }),
      loadConfigurationStep(first, cib, fences(settings)),
      serviceRunsStep(exported, `grep -q '^${device} ${mountPoint} ' /proc/mounts`),
      removeFirstPlaceStep('From now on, as in the article, no server is preferred.'),
      standbyStep(device),
      wait([first], 'Pacemaker to be idle', idleCommand, {
        why: 'As in the article, the first monitor action of DRBD is delayed by a minute. Until then Pacemaker would not react to a failure.',
        timeoutMs: 180_000,
      }),
    ],
  };
}
