import { addressOn } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/stack/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { flagSetting, numberSetting } from '../../lab/stack/settings.ts';
import type { PlanContent } from '../model/plan.ts';
import { drbdResourceStep, firstStart, whileMounted } from '../parts/cluster/drbd-steps.ts';
import { dataDisk, loopDiskSteps } from '../parts/cluster/loop-disk.ts';
import { clients, first, hostsStep, peerOf, second, servers } from '../parts/cluster/machines.ts';
import { timeSection } from '../parts/guest/clock.ts';
import { file, packages, run, wait } from '../parts/guest/steps.ts';
import { systemTitle } from '../parts/guest/system.ts';
import { haCfOf, haResourcesStep, formCluster } from '../parts/heartbeat/heartbeat-steps.ts';
import { dopdSteps, drbdOverCable } from '../parts/heartbeat/safeguards.ts';
import {
  guestBoot,
  guestDisk,
  guestInittab,
  guestNetwork,
  guestServer,
  guestShutdown,
} from '../parts/vm/vm-guest.ts';
import {
  consoleLogging,
  vmResourceScript,
  vmShutdownProgram,
  vmUnit,
  type VmHost,
} from '../parts/vm/vm-host.ts';
import { section } from './article.ts';
import { guest, layout, topology } from './layout.ts';

const machines = topology();
const { crossoverNic, device, guestFiles, mountPoint, resource, vm } = layout;

/** Returns the plan that builds the cluster from the how-to article (see article.ts) on today's Debian. */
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
          drbdResourceStep(machines, settings, layout, drbdOverCable(settings)),
          ...firstStart(resource),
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
      hostsStep(machines, [{ name: vm, address: layout.service }], {
        why: 'The names stand for addresses on the clients’ network. In the article the servers’ names stand for the crossover cable, so they stop working when it fails.',
      }),
      ...loopDiskSteps([dataDisk(settings, layout.dataImage)]),
    ],
  };
}

function heartbeat(settings: Settings): PlanSection {
  const vmResources = flagSetting(settings, 'vm.autostart') ? [['vm', vm]] : [];
  return {
    title: 'heartbeat',
    articleSection: section.heartbeat,
    text: 'ha.cf contains the address of the other server, so it differs between the servers.',
    steps: [
      packages(servers, ['heartbeat']),
      ...servers.map((name) =>
        file(
          [name],
          '/etc/ha.d/ha.cf',
          haCfOf(
            machines,
            settings,
            `ucast ${crossoverNic} ${addressOn(machines, peerOf(name), 'crossover')}`,
          ),
          { why: 'The article sets no times; these are the defaults of heartbeat.' },
        ),
      ),
      haResourcesStep(
        [['drbddisk', resource], ['Filesystem', device, mountPoint, 'ext4'], ...vmResources],
        'ext4 replaces ext3, which the kernel no longer has. The resource vm, which starts and stops the virtual machine, is missing in the article.',
      ),
      ...dopdSteps(servers, settings),
      file(servers, '/etc/ha.d/authkeys', 'auth 1\n1 crc\n', {
        mode: 0o600,
        why: 'As in the article, crc is only a checksum and authenticates nothing. That is acceptable on a cable between two servers.',
      }),
      run(servers, `Create ${mountPoint}`, [`mkdir -p ${mountPoint}`]),
    ],
  };
}

/**
 * Time limit for the start of the virtual machine. If it expires, the start fails and heartbeat stops all
 * resources.
 */
const startSeconds = 180;

function vmSection(settings: Settings): PlanSection {
  const host: VmHost = {
    name: layout.vm,
    image: guest.image,
    memoryMib: numberSetting(settings, 'vm.memory'),
    address: layout.service,
    port: layout.port,
    nic: layout.nic,
    tap: layout.tap,
    stopSeconds: numberSetting(settings, 'vm.stopSeconds'),
    startSeconds,
  };
  return {
    title: 'Virtual machine',
    articleSection: section.vmware,
    text: 'VMware Server 2.0.1 is no longer available. User-Mode Linux is a Linux kernel that runs as a process, with its own disk, network card and console. It is fast enough without hardware virtualisation. The server that runs it answers ARP requests for its address.',
    steps: [
      packages(servers, ['user-mode-linux', 'busybox-static']),
      file(servers, '/etc/rsyslog.d/11-vm.conf', consoleLogging, {
        why: 'The console of the virtual machine goes to a log, with timestamps.',
      }),
      file(servers, '/etc/systemd/system/vm.service', vmUnit(host)),
      file(servers, '/usr/local/sbin/vm-shutdown', vmShutdownProgram(), { mode: 0o755 }),
      file(servers, '/etc/ha.d/resource.d/vm', vmResourceScript(host), { mode: 0o755 }),
      run(servers, 'Reload systemd and rsyslog', [
        'systemctl daemon-reload',
        'systemctl restart rsyslog.service',
      ]),
      file([first], `${guestFiles}/server`, guestServer(), {
        why: 'This web server runs in the virtual machine. It confirms a write after syncing it to disk.',
      }),
      file([first], `${guestFiles}/boot`, guestBoot(), {
        why: 'The article recommends checking the disks of virtual machines after a takeover. Here every boot does that.',
      }),
      file([first], `${guestFiles}/network`, guestNetwork(guest)),
      file([first], `${guestFiles}/shutdown`, guestShutdown()),
      file([first], `${guestFiles}/inittab`, guestInittab(guest)),
      run([first], `Create the disk of ${vm}`, whileMounted(layout, 'ext4', guestDisk(guest, guestFiles)), {
        why: 'The programs on it are copies of the server’s. heartbeat will promote and mount the device, so it must be unmounted and Secondary.',
        timeoutMs: 300_000,
      }),
    ],
  };
}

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
    text: `${first} must run ${vm}, ${second} must be idle. If the crossover cable fails, both servers run ${vm} and their disks diverge, as the article warns.`,
    steps: [
      ...formCluster(),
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
        'the standby to be idle',
        `cat /proc/drbd; ! ${script} status && ! grep -q '^${device} ' /proc/mounts`,
      ),
    ],
  };
}
