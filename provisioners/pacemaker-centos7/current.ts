import { posix } from 'node:path';
import type { PlanSection, PlanStep } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, bringUpInSync, whileMounted } from '../parts/cluster/drbd-steps.ts';
import { mapperCommands, createImagesStep, dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { clients, first, hostsStep, servers } from '../parts/cluster/machines.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { packages, run, file, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { defaultNfsTimes, mountSteps } from '../parts/nfs/nfs-client.ts';
import { nfs4ServerSteps, unusedNfsUnits } from '../parts/nfs/nfs-server.ts';
import { bootDelaySeconds } from '../parts/pacemaker/corosync-unit.ts';
import { drbdFencing, fences, fenceAgentSteps } from '../parts/pacemaker/fencing.ts';
import { mountCommand, corosyncSteps, startServiceSteps } from '../parts/pacemaker/nfs-cluster.ts';
import { patchAgent } from '../parts/pacemaker/nfsserver-agent.ts';
import { idleCommand } from '../parts/pacemaker/pacemaker-steps.ts';
import { connectionsListedStep, portblockStep } from '../parts/pacemaker/portblock-agent.ts';
import { section } from './article.ts';
import { layout, topology } from './layout.ts';
import { cibOf } from './resources.ts';
import { hasNfsdcld, hasPortblock, nfsVersion } from './settings.ts';

const machines = topology();

/** Returns the plan that builds the cluster from the how-to article (see article.ts) on today's Debian. */
export function currentPlan(settings: Settings): PlanContent {
  return {
    title: `A highly available NFS server with DRBD, Pacemaker and Corosync, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. Pacemaker and Corosync start the NFS server and the service address on one of ' +
        'them. The sections follow the article.',
      'Differences from the article: Corosync 3 and Pacemaker 2.1 instead of 2 and 1.1; the configuration of Pacemaker is loaded ' +
        `from one XML file instead of pcs commands; no initial sync; the replicated disk has ${numberSetting(settings, 'drbd.size')} MiB.`,
      fences(settings)
        ? 'The host fences a lost server by switching it off and on again. The article has no fencing.'
        : 'As in the article, there is no fencing; fencing=host enables it.',
    ],
    sections: [
      {
        title: 'Machines',
        articleSection: section.machines,
        text: `${servers.join(' and ')} are the servers, ${clients.join(' and ')} the clients. The active server has the service address, ${layout.service}, called ${layout.serviceName}.`,
        steps: [hostsStep(machines, [{ name: layout.serviceName, address: layout.service }])],
      },
      timeSection(machines, layout.clusterLog),
      softwareSection(settings),
      drbdSection(settings),
      corosync(settings),
      agentSection,
      ...(fences(settings) ? [fencingSection] : []),
      ...(hasPortblock(settings) ? [portblockSection] : []),
      pacemaker(settings),
      clientsSection(settings),
      {
        title: 'Failures',
        articleSection: section.failure,
        text: 'The article halts the active server while a client writes. lab scenario hard-halt does the same and measures the stall.',
        steps: [],
      },
      {
        title: 'NFS on both servers',
        articleSection: section.cloned,
        text: 'The article ends with two variants that run NFS on both servers. To build them, set nfsserver=cloned or nfsserver=cloned-subdir.',
        steps: [],
      },
    ],
  };
}

function softwareSection(settings: Settings): PlanSection {
  return {
    title: 'Software',
    articleSection: section.packages,
    text: 'The kernel already has the module of DRBD 8.4.',
    steps: [
      packages(servers, [
        'drbd-utils',
        'pacemaker',
        'pacemaker-cli-utils',
        'corosync',
        'resource-agents',
        'nfs-kernel-server',
        'nfs-common',
        'xfsprogs',
      ]),
      ...(hasNfsdcld(settings)
        ? nfs4ServerSteps(settings, defaultNfsTimes, layout.clientsDirectory)
        : nfsServerSteps(unusedNfsUnits(settings))),
    ],
  };
}

function nfsServerSteps(unusedUnits: readonly string[]): PlanStep[] {
  const units = 'nfs-server.service nfs-client.target nfs-blkmap.service';
  const stateUnits = 'nfsdcld.service rpc-statd.service rpc-statd-notify.service';
  const commands = [
    ['systemctl disable --no-reload', units, ...unusedUnits].join(' '),
    'systemctl mask --no-reload nfsdcld.service',
    'systemctl daemon-reload',
    ['systemctl stop', units, stateUnits, ...unusedUnits].join(' '),
  ];
  return [
    run(servers, 'Stop NFS, and do not start it at boot', commands, {
      why: 'Pacemaker starts NFS. nfsdcld serves only NFSv4 clients; it would keep a file in /var/lib/nfs open, so that the resource agent could not unmount it.',
    }),
    run(servers, 'Start rpcbind, now and at every boot', ['systemctl enable --now rpcbind.service'], {
      why: 'On Debian the resource agent starts statd without the rpcbind that it needs.',
    }),
  ];
}

function drbdSection(settings: Settings): PlanSection {
  const { device, mountPoint, resource } = layout;
  const disks = [dataDisk(settings, layout.dataImage)];
  return {
    title: 'DRBD',
    articleSection: section.drbd,
    text: 'DRBD replicates a file behind a loop device, which also holds its meta-data. It is set up here once; from then on Pacemaker starts it.',
    steps: [
      ...(flagSetting(settings, 'autostart')
        ? loopDiskSteps(disks, ['pacemaker.service'])
        : [
            createImagesStep(disks),
            run(servers, 'Attach the loop device', [
              'modprobe -a loop dm-mod',
              `losetup /dev/loop0 ${layout.dataImage}`,
              ...mapperCommands(disks),
            ]),
          ]),
      drbdResourceStep(machines, settings, layout, { fencing: drbdFencing(settings) }),
      ...bringUpInSync(resource),
      run([first], 'Create the file system', [`drbdadm primary ${resource}`, `mkfs.xfs -q -K ${device}`], {
        why: 'XFS, as in the article. -K skips discarding blocks, which is useless on a new file.',
      }),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
      run(
        [first],
        'Create the directories of the export and of the NFS state',
        whileMounted(layout, 'xfs', [
          `mkdir -p ${layout.exported}/${layout.recordsFolder} ${layout.infoDirectory}/sm ${layout.infoDirectory}/sm.bak`,
          `touch ${layout.infoDirectory}/state`,
          `chown -R statd ${layout.infoDirectory}/sm ${layout.infoDirectory}/sm.bak ${layout.infoDirectory}/state`,
          ...(hasNfsdcld(settings) ? [`mkdir -p ${layout.clientsDirectory}`] : []),
          ...(hasPortblock(settings) ? [`mkdir -p ${layout.connectionsDirectory}`] : []),
        ]),
        {
          why: 'On Debian statd runs as the owner of these files. The resource agent expects the user rpcuser of CentOS and would fail to start statd.',
        },
      ),
      run(servers, 'Stop DRBD', [`drbdadm down ${resource}`], { why: 'Pacemaker will start it.' }),
    ],
  };
}

function corosync(settings: Settings): PlanSection {
  return {
    title: 'Corosync',
    articleSection: section.corosync,
    text: "Pacemaker's systemd unit starts Corosync, too.",
    steps: [
      run(servers, 'Create the log folder', [`mkdir -p ${posix.dirname(layout.corosyncLog)}`]),
      ...corosyncSteps(machines, settings, {
        logFile: layout.corosyncLog,
        atBoot: flagSetting(settings, 'autostart'),
        bootDelaySeconds: bootDelaySeconds(settings),
        why: 'Unlike in the article, nodes have names, and the log also goes to syslog. rrp_mode, bindnetaddr and mcastaddr are not needed with udpu and a node list.',
      }),
    ],
  };
}

const agentSection: PlanSection = {
  title: 'Resource agent of the NFS server',
  articleSection: section.monitorStarts,
  text: 'In CentOS 7.2 the monitor action of this agent could start the NFS server. If the installed version does that, it is patched as in the article.',
  steps: [
    run(servers, 'Patch the agent if its monitor action starts daemons', patchAgent(layout.nfsserverAgent), {
      why: 'The article does this last. Here it comes before the resources, so that monitoring cannot start a second server on the standby.',
    }),
  ],
};

const fencingSection: PlanSection = {
  title: 'Fencing',
  text: 'This is not in the article. Before a server takes over, the host switches the lost server off and on, so that it can no longer write. Each server reaches the host through a port that needs no network.',
  steps: fenceAgentSteps(servers),
};

const portblockSection: PlanSection = {
  title: 'Blocking the NFS port during a move',
  text: 'This is not in the article. While the service moves, clients get no answer instead of an error.',
  steps: [packages(servers, ['iptables']), portblockStep(servers)],
};

function pacemaker(settings: Settings): PlanSection {
  const { device, mountPoint, cib } = layout;
  return {
    title: 'Pacemaker',
    articleSection: section.pacemaker,
    text: 'One file contains all properties, resources and constraints of the article. They are loaded together, so nothing starts before its constraints are known.',
    steps: [
      file([first], cib, cibOf(settings), {
        why: 'Pacemaker 2.1 calls the roles of DRBD Promoted and Unpromoted. The group follows the Promoted instance; in the article it is the other way round.',
      }),
      ...startServiceSteps(settings, {
        exported: textSetting(settings, 'nfsserver') === 'cloned' ? mountPoint : layout.exported,
        checks: [`grep -q '^${device} ${mountPoint} ' /proc/mounts`],
        afterwards: 'From now on, as in the article, no server is preferred.',
        mount: device,
      }),
      wait([first], 'Pacemaker to be idle', idleCommand, {
        why: 'As in the article, the first monitor action of DRBD is delayed by a minute. Until then Pacemaker would not react to a failure.',
        timeoutMs: 180_000,
      }),
    ],
  };
}

export function clientMountCommand(settings: Settings): string {
  const version = nfsVersion(settings);
  // With fsid=root, NFSv4 clients see the export as `/`.
  return mountCommand(version === '3' ? layout.exported : '/', version, settings);
}

function clientsSection(settings: Settings): PlanSection {
  return {
    title: 'Clients',
    articleSection: section.clients,
    text: 'The article has a soft mount: if the server does not respond in time, an operation fails with an I/O error.',
    steps: [
      packages(clients, ['nfs-common']),
      ...mountSteps(layout, clientMountCommand(settings), {
        why: 'The clients of the article fall back to NFSv3, because with fsid=root the path does not exist in NFSv4. Here the version is explicit.',
      }),
      ...(hasPortblock(settings) ? [connectionsListedStep(layout)] : []),
    ],
  };
}
