import { commandPort } from '../../machines/commands/protocol.ts';
import { guestScript, guestProgram } from '../../util/programs/guest-program.ts';

/**
 * Volume label of the image's file system (16 bytes at most), by which a box finds its root on any
 * controller.
 */
export const rootLabel = 'lab-root';

/** The user with which Vagrant logs in to a box. In the image it has no key and no password. */
export const boxUser = { name: 'vagrant', id: 1000 } as const;

/** GRUB's boot code, for Vagrant boxes. It expects the image in the first partition of the disk. */
export const bootCode = { sector: '/boot/grub/boot.img', core: '/boot/grub/core.img' } as const;

/** What QEMU boots: the unpacked kernel and a small ram disk. The build moves both files out of the image. */
export const bootFiles = { kernel: '/boot/vmlinux', initrd: '/boot/initrd-qemu' } as const;

const unusedModules = ['sound', 'net/bluetooth', 'net/mac80211', 'net/wireless'];
const unusedDrivers = ['bluetooth', 'gpu', 'iio', 'infiniband', 'media', 'net/wireless', 'staging'];
/** Patterns of unneeded files that dpkg does not install. The licences in /usr/share/doc are kept. */
export const leftOut = [
  ...['/usr/share/doc/*/*', '/usr/share/locale/*', '/usr/share/man/*', '/usr/lib/uml/modules/*'],
  ...unusedModules.map((name) => `*/lib/modules/*/kernel/${name}/*`),
  ...unusedDrivers.map((name) => `*/lib/modules/*/kernel/drivers/${name}/*`),
];

const commandServer = '/usr/local/lib/lab/commands.pl';
const usedSubsystems = ['block', 'net', 'pci', 'scsi', 'virtio', 'virtio-ports'];

/** A file baked into the image. */
export interface GuestFile {
  path: string;
  mode: number;
  content: string;
}

/** @param text the whole content, or its lines */
function file(path: string, text: string | readonly string[], mode = 0o644): GuestFile {
  return { path, mode, content: typeof text === 'string' ? text : `${text.join('\n')}\n` };
}

/** Settings of sshd and systemd, used both in the QEMU image and in prepared Vagrant boxes. */
export const daemonSettings: readonly GuestFile[] = [
  file('etc/ssh/sshd_config.d/lab.conf', [
    'HostKey /etc/ssh/ssh_host_ed25519_key',
    'PermitRootLogin prohibit-password',
    'PasswordAuthentication no',
    'UsePAM no',
    'UseDNS no',
    'MaxSessions 100',
    'MaxStartups 100',
  ]),
  file(
    'etc/systemd/journald.conf.d/lab.conf',
    '[Journal]\nStorage=volatile\nRuntimeMaxUse=16M\nRateLimitIntervalSec=0\n',
  ),
  file('etc/systemd/system.conf.d/lab.conf', '[Manager]\nDefaultTimeoutStopSec=20s\n'),
];

/**
 * Returns the files that lab adds to the image. Each clone replaces both keys when it first starts.
 * @param authorizedKey public key that may log in as root
 * @param hostKey private host key of sshd
 */
export function guestFiles(authorizedKey: string, hostKey: string): GuestFile[] {
  return [
    file('etc/fstab', '/dev/vda / ext4 defaults,noatime 0 0\n'),
    file('etc/hostname', 'base\n'),
    file('etc/hosts', '127.0.0.1 localhost\n127.0.1.1 base\n'),
    file('etc/network/interfaces', interfacesFile([])),
    file('root/.ssh/authorized_keys', `${authorizedKey}\n`, 0o600),
    file('etc/ssh/ssh_host_ed25519_key', hostKey, 0o600),
    ...daemonSettings,
    // The program that runs commands for the host. It starts only if its virtio port exists, so it never
    // starts in a Vagrant box.
    file(commandServer.slice(1), guestProgram(new URL('../../machines/commands/server.pl', import.meta.url))),
    file(
      'etc/udev/rules.d/90-lab-commands.rules',
      `SUBSYSTEM=="virtio-ports", ATTR{name}=="${commandPort}", TAG+="systemd", ENV{SYSTEMD_WANTS}="lab-commands.service"\n`,
    ),
    file('etc/systemd/system/lab-commands.service', [
      '[Unit]',
      'Description=Runs commands for the host',
      'After=network.target',
      // This unit stops after the cluster software, so that lab can watch a node release the service during a
      // shutdown.
      'Before=heartbeat.service pacemaker.service',
      '[Service]',
      `ExecStart=/usr/bin/perl ${commandServer} /dev/virtio-ports/${commandPort}`,
      // As with sshd, the processes that the unit started keep running when the unit stops.
      'KillMode=process',
      'Restart=always',
      'TasksMax=infinity',
    ]),
    // At boot, drivers are only loaded for devices that a cluster uses. Triggering udev for all devices takes
    // seconds under emulation.
    file(
      'etc/systemd/system/systemd-udev-trigger.service.d/lab.conf',
      `[Service]\nExecStart=\nExecStart=-udevadm trigger --type=devices --action=add ${usedSubsystems.map((name) => `--subsystem-match=${name}`).join(' ')}\n`,
    ),
  ];
}

/** /etc/network/interfaces: eth0 belongs to the provider's user-mode network, the others to the lab. */
export function interfacesFile(nics: readonly { name: string; address?: string | undefined }[]): string {
  const stanza = (name: string, address: string): string =>
    `auto ${name}\niface ${name} inet static\n  address ${address}\n`;
  return [
    'auto lo\niface lo inet loopback\n',
    stanza('eth0', '10.0.2.15/24'),
    ...nics.flatMap((nic) => (nic.address === undefined ? [] : [stanza(nic.name, nic.address)])),
  ].join('\n');
}

/** Returns the script that runs once in a new image. */
export function guestSetup(): string {
  const values = {
    user: boxUser.name,
    userId: boxUser.id,
    ...bootFiles,
    ...bootCode,
    quietSystem: quietSystem(),
  };
  return `${guestScript(new URL('image-setup.sh', import.meta.url), values)}\n`;
}

/** Returns the commands that disable services that would interfere with provisioning or measurements. */
export function quietSystem(): string {
  return guestScript(new URL('quiet-system.sh', import.meta.url));
}
