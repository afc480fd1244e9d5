import { addressOn, clientsOf, serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { hostsFile } from '../parts/guest/hosts.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import {
  haCfOf,
  seeEachOther,
  startClusterSteps,
  wholeMessagesStep,
} from '../parts/heartbeat/heartbeat-steps.ts';
import { crcAuthKeys, haResources } from '../parts/heartbeat/heartbeat.ts';
import { dopdFencing, dopdSteps } from '../parts/heartbeat/safeguards.ts';
import { section } from './article.ts';
import { vmSection } from './current-vm.ts';
import { layout, topology } from './layout.ts';

const machines = topology();
const all = machines.nodes.map((node) => node.name);
const servers = serversOf(machines).map((node) => node.name);
const clients = clientsOf(machines).map((node) => node.name);
const [first = '', second = ''] = servers;
const { crossoverNic, device, mountPoint, resource, vm } = layout;

/** The article's architecture on a current system. */
export function currentPlan(settings: Settings): PlanContent {
  return {
    title: `Redundant virtual machines with DRBD and heartbeat, on ${systemTitle(settings)}`,
    introduction: [
      'DRBD mirrors a disk between two servers. It holds the disk of a virtual machine, which heartbeat starts on one of them. ' +
        'Both use a crossover cable. The sections follow the article.',
      `The host names and addresses are already set. ${layout.nic} is eth0 of the article, ${crossoverNic} its eth1.`,
      'Differences from the article: User-Mode Linux instead of VMware Server 2, which is no longer available; heartbeat also ' +
        'starts the virtual machine; ext4 instead of ext3; a loop device instead of a disk; no initial sync. The virtual machine ' +
        'is a small Linux with a web server that accepts uploads, which make writes measurable.',
    ],
    sections: [
      setup(settings),
      timeSection(machines, layout.haLog),
      {
        title: 'DRBD',
        articleSection: section.drbd,
        text: `The kernel already has the module of DRBD 8.4. As in the article, DRBD uses the crossover cable and keeps its meta-data on the device. ${first} becomes the active server.`,
        steps: [
          packages(servers, ['drbd-utils']),
          run(servers, 'Load the module', ['modprobe drbd']),
          drbdResourceStep(machines, settings, layout, {
            network: 'crossover',
            init: {},
            ...dopdFencing(settings),
          }),
          ...firstStart(servers, resource),
        ],
      },
      heartbeat(settings),
      vmSection(settings),
      checks(settings),
    ],
  };
}

function setup(settings: Settings): PlanSection {
  return {
    title: 'Machines and disks',
    articleSection: section.system,
    text: `${servers.join(' and ')} are hauptserver and ausfallserver of the article, ${clients.join(' and ')} the clients. ${layout.service} is the address of the virtual machine. A file behind a loop device replaces the disk /dev/sdb.`,
    steps: [
      file(all, '/etc/hosts', hostsFile(machines, 'cluster', [{ name: vm, address: layout.service }]), {
        why: 'The names stand for addresses on the clients’ network. In the article the servers’ names stand for the crossover cable, so they stop working when it fails.',
      }),
      ...loopDiskSteps(servers, [dataDisk(settings, layout.dataImage)]),
    ],
  };
}

function heartbeat(settings: Settings): PlanSection {
  const started = flagSetting(settings, 'vm.autostart') ? [['vm', vm]] : [];
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    text: 'ha.cf contains the address of the other server, so it differs between the servers.',
    steps: [
      packages(servers, ['heartbeat']),
      wholeMessagesStep(servers),
      ...servers.map((name) =>
        file(
          [name],
          '/etc/ha.d/ha.cf',
          haCfOf(machines, settings, {
            peer: { nic: crossoverNic, address: addressOn(machines, peerOf(name), 'crossover') },
          }),
          { why: 'The article sets no times; these are the defaults of heartbeat.' },
        ),
      ),
      file(
        servers,
        '/etc/ha.d/haresources',
        haResources(layout.preferred, [
          ['drbddisk', resource],
          ['Filesystem', device, mountPoint, 'ext4'],
          ...started,
        ]),
        {
          why: 'ext4 replaces ext3, which the kernel no longer has. The resource vm, which starts and stops the virtual machine, is missing in the article.',
        },
      ),
      ...dopdSteps(servers, settings),
      file(servers, '/etc/ha.d/authkeys', crcAuthKeys, {
        mode: 0o600,
        why: 'As in the article, crc is only a checksum and authenticates nothing. That is acceptable on a cable between two servers.',
      }),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
    ],
  };
}

function peerOf(name: string): string {
  return servers.find((each) => each !== name) ?? '';
}

/** Starts heartbeat, and checks that the virtual machine runs on the first server only. */
function checks(settings: Settings): PlanSection {
  const script = `/etc/ha.d/resource.d/vm ${vm}`;
  const mounted = `grep -q '^${device} ${mountPoint} ' /proc/mounts`;
  const byHand = [
    wait([first], `${mountPoint} to be mounted`, `cat /proc/mounts; ${mounted}`, { timeoutMs: 300_000 }),
    run([first], `Start ${vm} by hand`, [`${script} start`], {
      why: 'With vm.autostart=off, as in the article, heartbeat moves the disk but does not start the virtual machine.',
      timeoutMs: 300_000,
    }),
  ];
  return {
    title: 'Check the cluster',
    articleSection: section.trouble,
    text: `${first} must run ${vm}, ${second} must hold nothing. If the crossover cable fails, both servers run ${vm} and their disks diverge, as the article warns.`,
    steps: [
      ...startClusterSteps(servers),
      ...seeEachOther(servers),
      ...(flagSetting(settings, 'vm.autostart') ? [] : byHand),
      wait([first], `${vm} to run`, `tail -n 3 ${layout.haLog}; ${script} status && ${mounted}`, {
        timeoutMs: 300_000,
      }),
      wait(
        servers,
        `${vm} to accept connections`,
        `perl -e 'use IO::Socket::INET; IO::Socket::INET->new(PeerAddr => "${layout.service}", PeerPort => ${layout.port}, Timeout => 5) or die "$@\\n"'`,
        { timeoutMs: 300_000 },
      ),
      wait(
        [second],
        'the standby to hold nothing',
        `cat /proc/drbd; ! ${script} status && ! grep -q '^${device} ' /proc/mounts`,
      ),
    ],
  };
}
