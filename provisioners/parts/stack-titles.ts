/** The built-in stacks, for commands that only name them. Loading the stacks takes half a second. */
export const stackTitles = {
  'pacemaker-nfs': 'Highly available NFS with DRBD, Pacemaker and fencing, as experts recommend it',
  'heartbeat-sarge': 'Highly available NFS with DRBD and heartbeat (haresources)',
  'pacemaker-centos7': 'Highly available NFS with DRBD, Pacemaker and Corosync',
  'heartbeat-etch-apache': 'Highly available Apache with DRBD, heartbeat (haresources) and alerts by mail',
  'heartbeat-etch-iscsi':
    'Highly available NFS and iSCSI on DRBD over LVM, with heartbeat (haresources) and bonded cards',
  'heartbeat-lenny-vm': 'Redundant virtual machines with DRBD and heartbeat (haresources)',
};
