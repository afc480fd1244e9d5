import { boxUser, rootLabel } from '../../qemu/image-content.ts';
import { kernelArguments } from '../../qemu/arguments.ts';

/**
 * Vagrant's well-known insecure key, which it uses for the first login and then replaces. The second insecure
 * key that Vagrant 2.4 added is left out, because older versions would not remove it from the machine.
 * @see https://github.com/hashicorp/vagrant/tree/main/keys
 */
const insecureKey =
  'ssh-rsa AAAAB3NzaC1yc2EAAAABIwAAAQEA6NF8iallvQVp22WDkTkyrtvp9eWW6A8YVr+kz4TjGYe7gHzIw+niNltGEFHzD8+v1I2YJ6oXevct1YeS0o9HZyN1Q9qgCgzUFtdOKLv6IedplqoPkcmF0aYet2PkEDo3MlTBckFXPITAMzF8dJSIFo9D8HfdOV0IAdx4O7PtixWKn5y2hMNG0zQPyUecp4pzC6kivAIhyfHilFR61RGL+GPXQ2MWZWFYbAGjyiYJnAmCP3NOTd0jMZEnDkbUvxhMmBYSdETk1rRgm+R4LOzFUGaHqHDLKLX+FIPKcF96hrucXzcWyLbIbEgE98OHlnVYCzRdK8jlqm8tehUc9c9WhQ== vagrant insecure public key';

/** Differences between a box and its system image. Paths are absolute; owners are user and group ids. */
export interface BoxChanges {
  /** Files of the image that must not be in a box. */
  removed: readonly string[];
  folders: readonly { path: string; mode: number; owner: number }[];
  files: readonly { path: string; mode: number; owner: number; content: string; replaces: boolean }[];
  links: readonly { path: string; target: string }[];
}

const root = 0;
const hostKey = '/etc/ssh/ssh_host_ed25519_key';
const hostKeyUnit = 'lab-host-key.service';
const units = '/etc/systemd/system';

/**
 * Returns the changes that let a box boot by itself and let Vagrant log in: a GRUB configuration, a root file
 * system mounted by label, DHCP on eth0, and Vagrant's user with its well-known key and sudo. The image's SSH
 * keys are deleted; each machine creates a host key at its first boot.
 * @param hostName the host name of a machine until Vagrant sets one
 */
export function boxChanges(hostName: string): BoxChanges {
  const home = `/home/${boxUser.name}`;
  const added = (path: string, content: string) => ({
    path,
    mode: 0o644,
    owner: root,
    content,
    replaces: false,
  });
  const replaced = (path: string, content: string) => ({ ...added(path, content), replaces: true });
  return {
    removed: [hostKey, '/root/.ssh/authorized_keys'],
    folders: [
      { path: `${home}/.ssh`, mode: 0o700, owner: boxUser.id },
      { path: `${units}/ssh.service.wants`, mode: 0o755, owner: root },
    ],
    files: [
      replaced('/etc/fstab', `LABEL=${rootLabel} / ext4 defaults,noatime 0 0\n`),
      replaced('/etc/hostname', `${hostName}\n`),
      replaced('/etc/hosts', `127.0.0.1 localhost\n127.0.1.1 ${hostName}\n`),
      replaced(
        '/etc/network/interfaces',
        'auto lo\niface lo inet loopback\n\nauto eth0\niface eth0 inet dhcp\n',
      ),
      added('/boot/grub/grub.cfg', grubMenu()),
      added(`${units}/${hostKeyUnit}`, hostKeyService),
      {
        ...added(`${home}/.ssh/authorized_keys`, `${insecureKey}\n`),
        mode: 0o600,
        owner: boxUser.id,
      },
      {
        ...added(`/etc/sudoers.d/${boxUser.name}`, `${boxUser.name} ALL=(ALL) NOPASSWD: ALL\n`),
        mode: 0o440,
      },
    ],
    links: [{ path: `${units}/ssh.service.wants/${hostKeyUnit}`, target: `../${hostKeyUnit}` }],
  };
}

/** Links to the kernel and the ram disk. */
export const bootLinks = { linux: '/vmlinuz', initrd: '/initrd.img' } as const;

/**
 * Returns a grub.cfg that boots at once, without a menu. Programs write to the last `console=`, the serial
 * port. tty0 is listed first as a fallback, because init cannot start on a machine without any console.
 */
function grubMenu(): string {
  // Disable AMX, which crashes User-Mode Linux, and address randomisation, which slows down emulated
  // machines.
  const boxArguments = ['clearcpuid=amx_tile', 'norandmaps'];
  const commandLine = [`root=LABEL=${rootLabel}`, 'console=tty0', ...kernelArguments, ...boxArguments];
  return `linux ${bootLinks.linux} ${commandLine.join(' ')}\ninitrd ${bootLinks.initrd}\nboot\n`;
}

/**
 * Creates the SSH host key if it is missing or empty; a power cut soon after the first boot can leave an
 * empty file.
 */
const hostKeyService = `[Unit]
Description=Host key of this machine
Before=ssh.service
ConditionFileNotEmpty=!${hostKey}

[Service]
Type=oneshot
RemainAfterExit=yes
ExecStartPre=/bin/rm -f ${hostKey} ${hostKey}.pub
ExecStart=/usr/bin/ssh-keygen -q -t ed25519 -N "" -C "" -f ${hostKey}
ExecStartPost=/bin/sync
`;
