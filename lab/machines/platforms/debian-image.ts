import type { Platform } from './platform.ts';

/**
 * Defines the system image of a Debian release. It has the packages of all stacks, because the machines have
 * no Internet access.
 */
export function debianImage(suite: string): NonNullable<Platform['image']> {
  return {
    distribution: 'debian',
    suite,
    packages: [
      'linux-image-amd64',
      'systemd-sysv',
      'udev',
      'kmod',
      'openssh-server',
      'iproute2',
      'iputils-ping',
      'ifupdown',
      'netbase',
      'rsyslog',
      'chrony',
      'drbd-utils',
      'heartbeat',
      'nfs-kernel-server',
      'nfs-common',
      'e2fsprogs',
      'tcpdump',
      'procps',
      'perl',
      'psmisc',
      'less',
      'net-tools',
      'util-linux-extra',
      'iptables',
      'nftables',
      'dbus',
      'sudo',
      'isc-dhcp-client',
      'grub-pc-bin',
      'apache2',
      'opensmtpd',
      'ca-certificates',
      'bsd-mailx',
      'corosync',
      'pacemaker',
      'pacemaker-cli-utils',
      'resource-agents',
      'xfsprogs',
      'lvm2',
      'tgt',
      'open-iscsi',
      'mariadb-server',
      'user-mode-linux',
      'busybox-static',
      // Needed to decompress the kernel.
      'xz-utils',
      'zstd',
    ],
    // ahci and ata_piix are the drivers for VirtualBox's disk controllers.
    initrdModules: [
      'virtio_pci',
      'virtio_blk',
      'virtio_scsi',
      'virtio_net',
      'ahci',
      'ata_piix',
      'sd_mod',
      'ext4',
    ],
  };
}
