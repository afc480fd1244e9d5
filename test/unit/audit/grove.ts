// A small cluster of two nodes, ash and yew, to which tests add their resources.
import type { Files } from '../../own-clusters/files.ts';

const node = (name: string, id: number) =>
  `node {\nname: ${name}\nnodeid: ${id}\nring0_addr: 192.0.2.1${id}\nring1_addr: 198.51.100.1${id}\n}`;

export const corosync = {
  'corosync.conf': [
    'totem {\nversion: 2\ncluster_name: grove\n}',
    `nodelist {\n${node('ash', 1)}\n${node('yew', 2)}\n}`,
    'quorum {\nprovider: corosync_votequorum\ntwo_node: 1\n}\n',
  ].join('\n'),
};

export const ipmi = [
  'primitive off-ash stonith:fence_ipmilan params ip=203.0.113.11 pcmk_host_list=ash pcmk_delay_base=5s',
  'primitive off-yew stonith:fence_ipmilan params ip=203.0.113.12 pcmk_host_list=yew',
];

export const address = 'primitive addr IPaddr2 params ip=192.0.2.50 cidr_netmask=24';
export const mountOf = (device: string, folder = '/srv/shop', id = 'fs') =>
  `primitive ${id} Filesystem params device=${device} directory=${folder} fstype=ext4`;

/** The given lines are the first ones of crm.txt. */
export const grove = (...lines: string[]): Files => ({
  ...corosync,
  'crm.txt': [...lines, 'rsc_defaults resource-stickiness=100\n'].join('\n'),
});
