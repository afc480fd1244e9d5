import type { Resource } from '../../../lab/own-cluster/model/resource.ts';

/**
 * What twins run for real, beside the services in services/twin-services.ts. Everything else gets a stand-in,
 * or is refused. `npm run test:twins` starts each entry, and a unit test fails if its clusters lack one.
 */

/** Agents and units that need nothing outside of the twin. They run with all of the user's parameters. */
export const selfContained = {
  agents: ['Dummy', 'Delay', 'Stateful', 'IPsrcaddr', 'SendArp', 'symlink', 'nfsnotify'],
  units: ['nfs-mountd', 'nfs-idmapd', 'rpcbind', 'rpc-statd'],
};

/** The agents of Pacemaker for disks and networks. */
export const ocfAgents = [
  'ocf:linbit:drbd',
  'ocf:pacemaker:ping',
  ...['IPaddr', 'IPaddr2', 'portblock'].map(fromHeartbeat),
  ...['LVM', 'LVM-activate', 'Filesystem'].map(fromHeartbeat),
];

function fromHeartbeat(type: string): string {
  return `ocf:heartbeat:${type}`;
}

/** The agent for a disk of SBD, by the release of Debian. */
export const sbdAgents = { 12: 'stonith:external/sbd', 13: 'stonith:fence_sbd' };

/** Pacemaker's own device for fencing by the watchdog alone. */
export const watchdogAgent = 'stonith:fence_watchdog';

/** The scripts for haresources. */
export const heartbeatScripts = [
  ...['IPaddr', 'IPaddr2', 'IPsrcaddr', 'SendArp', 'portblock'],
  ...['drbddisk', 'LVM', 'Filesystem', 'Delay'],
];

/** The values of `fstype`. `none` is a bind mount. */
export const fileSystemTypes = ['ext2', 'ext3', 'ext4', 'xfs', 'none'];

/** The values of `implementation` in iSCSITarget and iSCSILogicalUnit. */
export const iscsiImplementations = ['tgt', 'lio-t'];

/** The values of `vg_access_mode` in LVM-activate. The agent LVM uses tagging if `exclusive` is set. */
export const volumeAccessModes = ['system_id', 'tagging'] as const;

export function isSelfContained({ agent, type }: Resource): boolean {
  const name = type.replace(/\.service$/, '');
  if (agent.startsWith('heartbeat:'))
    return selfContained.agents.includes(name) && heartbeatScripts.includes(name);
  return (agent.startsWith('ocf:') ? selfContained.agents : selfContained.units).includes(name);
}
