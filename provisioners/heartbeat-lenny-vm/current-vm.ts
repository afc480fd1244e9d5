import { serversOf } from '../../lab/machines/topology.ts';
import type { PlanSection } from '../../lab/plans/plan.ts';
import type { Settings } from '../../lab/stack.ts';
import { numberSetting } from '../../lab/stack/settings.ts';
import { file, packages, run } from '../parts/guest/steps.ts';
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

const servers = serversOf(topology()).map((node) => node.name);
const [first = ''] = servers;
const { device, mountPoint, resource } = layout;

/** Time limit for the start of the virtual machine. After that heartbeat gives up all resources. */
const startSeconds = 180;

/** Installs the hypervisor on both servers, and creates a virtual machine in /data/VMs. */
export function vmSection(settings: Settings): PlanSection {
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
  const source = (name: string): string => `${layout.guestFiles}/${name}`;
  const paths = {
    server: source('server'),
    boot: source('boot'),
    network: source('network'),
    shutdown: source('shutdown'),
    inittab: source('inittab'),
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
      file([first], paths.server, guestServer(), {
        why: 'This web server runs in the virtual machine. It confirms a write after syncing it to disk.',
      }),
      file([first], paths.boot, guestBoot(), {
        why: 'The article recommends checking the disks of virtual machines after a takeover. Here every boot does that.',
      }),
      file([first], paths.network, guestNetwork(guest)),
      file([first], paths.shutdown, guestShutdown()),
      file([first], paths.inittab, guestInittab(guest)),
      run(
        [first],
        `Create the disk of ${layout.vm}`,
        [
          `mount -t ext4 ${device} ${mountPoint}`,
          ...guestDisk(guest, paths),
          `umount ${mountPoint}`,
          `drbdadm secondary ${resource}`,
        ],
        {
          why: 'The programs on it are copies of the server’s. heartbeat will promote and mount the device, so it must be unmounted and Secondary.',
          timeoutMs: 300_000,
        },
      ),
    ],
  };
}
