import { numberSetting, textSetting } from '../../lab/stack/settings.ts';
import type { Settings } from '../../lab/stack.ts';
import { fenceDeviceOf, fences, quorumPolicy } from '../parts/pacemaker/fencing.ts';

/** The article's pcs commands, adjusted to the settings. */

export function propertyCommands(settings: Settings): string[] {
  const loadThreshold = numberSetting(settings, 'loadThreshold');
  return [
    `sudo pcs property set stonith-enabled="${String(fences(settings))}"`,
    `sudo pcs property set no-quorum-policy="${quorumPolicy(fences(settings))}"`,
    'sudo pcs property set start-failure-is-fatal="false"',
    ...(loadThreshold === 80 ? [] : [`sudo pcs property set load-threshold="${loadThreshold}%"`]),
    `sudo pcs resource defaults migration-threshold="${numberSetting(settings, 'migrationThreshold')}"`,
    `sudo pcs resource defaults resource-stickiness="${String(settings['stickiness'])}"`,
    `sudo pcs resource defaults failure-timeout="${numberSetting(settings, 'failureTimeout')}s"`,
  ];
}

export function drbdCommand(settings: Settings): string {
  const interval = numberSetting(settings, 'drbd.monitorInterval');
  const delay = numberSetting(settings, 'drbd.monitorDelay');
  return `sudo pcs -f output.cib resource create drbd ocf:linbit:drbd \\
  drbd_resource="nfs" drbdconf="/etc/drbd.conf" \\
    op start timeout="240s" on-fail="restart" \\
    op stop  timeout="100s" on-fail="block" \\
    op monitor interval="${interval}s" timeout="20s" start-delay="${delay === 60 ? '1m' : `${delay}s`}" on-fail="restart" \\
      --master meta notify="true"`;
}

export function groupCommands(settings: Settings): string[] {
  const interval = numberSetting(settings, 'monitorInterval');
  const delay = numberSetting(settings, 'nfsserver.monitorDelay');
  return [
    `sudo pcs -f output.cib resource create fs ocf:heartbeat:Filesystem \\
  device="/dev/drbd/by-res/nfs" directory="/drbd/nfs" fstype="xfs" \\
    op start timeout="60s" on-fail="restart" \\
    op stop  timeout="60s" on-fail="block" \\
    op monitor interval="${interval}s" timeout="60s" on-fail="restart"`,

    `sudo pcs -f output.cib resource create vip ocf:heartbeat:IPaddr2 \\
  ip="192.168.33.20" cidr_netmask="24" nic="enp0s8" \\
    op start timeout="20s" on-fail="restart" \\
    op stop  timeout="20s" on-fail="block" \\
    op monitor interval="${interval}s" timeout="20s" on-fail="restart"`,

    `sudo pcs -f output.cib resource create nfsserver ocf:heartbeat:nfsserver \\
  nfs_shared_infodir="/drbd/nfs/var-lib-nfs" \\
    op start timeout="${numberSetting(settings, 'nfsserver.startTimeout')}s" \\
    op stop  timeout="${numberSetting(settings, 'nfsserver.stopTimeout')}s" \\
    op monitor interval="${interval}s" timeout="${numberSetting(settings, 'nfsserver.monitorTimeout')}s" on-fail="restart" start-delay="${delay}s"`,

    `sudo pcs -f output.cib resource create exportfs ocf:heartbeat:exportfs \\
  clientspec="192.168.33.0/24" options="rw,no_root_squash" directory="/drbd/nfs/nfsroot" fsid="root"`,
  ];
}

export function groupAddCommand(settings: Settings): string {
  const members =
    textSetting(settings, 'order') === 'article' ? 'fs vip nfsserver exportfs' : 'fs nfsserver exportfs vip';
  return `sudo pcs -f output.cib resource group add group-nfs ${members}`;
}

/** Returns the commands that add fencing, which the article does not have. */
export function fenceCommands(servers: readonly string[]): string[] {
  return servers.flatMap((server) => [
    `sudo pcs -f output.cib stonith create ${fenceDeviceOf(server)} fence_lab pcmk_host_list="${server}" pcmk_host_check="static-list" op monitor interval="60s"`,
    `sudo pcs -f output.cib constraint location ${fenceDeviceOf(server)} avoids ${server}`,
  ]);
}

/**
 * Returns the commands of the article's last section, which runs the NFS server on both nodes; none if the
 * setting `nfsserver` is `agent`.
 */
export function cloneNfsCommands(settings: Settings): string[] {
  const mode = textSetting(settings, 'nfsserver');
  if (mode === 'agent') return [];
  const removal = [
    'sudo pcs resource delete exportfs',
    'sudo pcs resource delete nfsserver',
    'sudo pcs resource cleanup exportfs',
    'sudo pcs resource cleanup nfsserver',
  ];
  const server = 'sudo pcs resource create nfsserver systemd:nfs-server \\\n  op monitor interval="30s"';
  const exportOf = (directory: string): string =>
    `sudo pcs resource create exportfs ocf:heartbeat:exportfs \\
  clientspec="192.168.33.0/24" options="rw,no_root_squash" directory="${directory}" fsid="root" \\
  op monitor interval="30s"`;
  if (mode === 'cloned')
    return [
      ...removal,
      server,
      exportOf('/drbd/nfs'),
      'sudo pcs resource group add group-nfsserver nfsserver exportfs',
      'sudo pcs resource clone group-nfsserver',
      'sudo pcs constraint colocation add group-nfs with group-nfsserver-clone INFINITY',
      'sudo pcs constraint order start group-nfsserver-clone then start group-nfs',
    ];
  const before = textSetting(settings, 'order') === 'article' ? '' : ' --before vip';
  return [
    ...removal,
    `${server} --clone`,
    exportOf('/drbd/nfs/nfsroot'),
    `sudo pcs resource group add group-nfs exportfs${before}`,
    'sudo pcs constraint colocation add group-nfs with nfsserver-clone INFINITY',
    'sudo pcs constraint order start nfsserver-clone then start group-nfs',
  ];
}
