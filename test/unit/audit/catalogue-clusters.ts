// Clusters that have the right lines of the catalogue's examples. Each example takes the first that fits.
import { below, edited, filesOf, type Files } from '../../own-clusters/files.ts';
import { block, conf, front, tracks, unicast } from './keepalived-files.ts';

const { 'corosync.conf': twoNodes = '', 'nfs.res': resource = '' } = filesOf('lost-locks');
const { 'corosync.conf': thirdVote = '' } = filesOf('quorum-device');

const common = `primitive disk ocf:linbit:drbd params drbd_resource=nfs \\
    op monitor interval=29s role=Promoted op monitor interval=31s role=Unpromoted
clone disks disk meta promotable=true notify=true clone-max=2
primitive address IPaddr2 params ip=192.0.2.100 cidr_netmask=24 op monitor interval=20s
primitive power-nfs1 stonith:fence_ipmilan \\
    params ip=203.0.113.11 username=fence password_script=/root/ipmi-password \\
    pcmk_host_list=nfs1 pcmk_delay_base=9s op monitor interval=60s
primitive power-nfs2 stonith:fence_ipmilan \\
    params ip=203.0.113.12 username=fence password_script=/root/ipmi-password \\
    pcmk_host_list=nfs2 op monitor interval=60s
property stonith-enabled=true
property no-quorum-policy=stop
`;

const nfsService = `primitive files Filesystem params device=/dev/drbd0 directory=/srv/nfs fstype=ext4 op monitor interval=20s
primitive nfsd nfsserver params nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs op monitor interval=20s
primitive share exportfs params directory=/srv/nfs/share fsid=1 clientspec=192.0.2.0/24 options=rw,sync op monitor interval=20s
group nfs files nfsd share address
colocation nfs-with-disk inf: nfs disks:Promoted
order disk-before-nfs Mandatory: disks:promote nfs:start
rsc_defaults resource-stickiness=100
`;

const iscsiService = `primitive target iSCSITarget params iqn=iqn.2026-01.com.example:disk \\
    implementation=lio-t portals=192.0.2.100:3260 op monitor interval=20s
primitive lun iSCSILogicalUnit params target_iqn=iqn.2026-01.com.example:disk \\
    implementation=lio-t lun=1 path=/dev/drbd0 op monitor interval=20s
group san target lun address
colocation san-with-disk inf: san disks:Promoted
order disk-before-san Mandatory: disks:promote san:start
rsc_defaults resource-stickiness=100
`;

const withoutComments = (text: string): string => text.replaceAll(/^ *#.*\n/gm, '');

const pacemaker: Files = {
  'corosync.conf': withoutComments(twoNodes).replace('token:', '# milliseconds\n    token:'),
  'crm.txt': common + nfsService,
  'nfs.res': withoutComments(resource),
  'proc/drbd': 'version: 8.4.11\n',
};

const crm = (from: string | RegExp, to: string): Files => edited(pacemaker, 'crm.txt', from, to);
const drbd = (from: string | RegExp, to: string): Files => edited(pacemaker, 'nfs.res', from, to);

const withPreference = crm('rsc_defaults', 'location prefer-nfs1 nfs 50: nfs1\n$&');

const withTwoExports = crm(
  /primitive share (?<before>.*)192\.0\.2\.0\/24(?<after>.*)\ngroup.*/,
  `primitive share $<before>192.0.2.31$<after>
primitive share2 $<before>192.0.2.32$<after>
group nfs files nfsd share share2 address`,
);

const withWatchdog: Files = {
  ...crm(/$/, 'property stonith-watchdog-timeout=70\n'),
  'corosync.conf': withoutComments(thirdVote),
  'etc/default/sbd': 'SBD_WATCHDOG_TIMEOUT=35\n',
};

const withSbdDisk: Files = {
  ...crm(
    /primitive power-nfs1[^]*?(?=property)/,
    'primitive pill stonith:fence_sbd params devices=/dev/disk/by-id/scsi-sbd\nproperty stonith-timeout=100s\n',
  ),
  'corosync.conf': withoutComments(thirdVote).replace('votes: 1', '$&\nsync_timeout: 15000'),
  'etc/default/sbd': 'SBD_DEVICE=/dev/disk/by-id/scsi-sbd\n',
  'sbd.txt': 'Timeout (watchdog) : 20\nTimeout (msgwait)  : 40\n',
};

const withHostNames: Files = {
  ...edited(pacemaker, 'corosync.conf', /192\.0\.2\.1(\d)/g, 'nfs$1'),
  'etc/hosts': '192.0.2.11 nfs1\n192.0.2.12 nfs2\n',
};

const withMoreOptions = drbd(
  /net \{[^]*handlers \{/,
  `net {\nprotocol C;\nafter-sb-0pri discard-zero-changes;\n}
disk {\nfencing resource-and-stonith;\ndisk-flushes yes;\n}
handlers {\npri-on-incon-degr "halt -f -f -n";`,
);

const withDrbd9: Files = {
  ...edited(drbd(/net \{ protocol[^]*?disk \{/, 'net {'), 'nfs.res', /peer\.sh/g, 'peer.9.sh'),
  'proc/drbd': 'version: 9.2.0\n',
};

const { 'nfs.res': included = '', ...withoutResource } = pacemaker;
const withIncludes: Files = {
  ...withoutResource,
  'drbd.conf': 'include "drbd.d/global_common.conf";\ninclude "drbd.d/*.res";\n',
  'drbd.d/global_common.conf': 'global { usage-count no; }\n',
  'drbd.d/nfs.res': included,
};

const heartbeat: Files = {
  'ha.cf': `deadtime 10
bcast eth0 eth1
auto_failback off
node nfs1 nfs2
ping 192.0.2.1
respawn hacluster /usr/lib/heartbeat/ipfail
respawn hacluster /usr/lib/heartbeat/dopd
apiauth dopd gid=haclient uid=hacluster
stonith_host nfs1 external/ipmi nfs2 203.0.113.12 fence do-not-keep lan
stonith_host nfs2 external/ipmi nfs1 203.0.113.11 fence do-not-keep lan
`,
  haresources: 'nfs1 drbddisk::nfs Filesystem::/dev/drbd0::/srv/nfs::ext4 nfs-kernel-server 192.0.2.100\n',
  exports: '/srv/nfs/share 192.0.2.0/24(rw,sync)\n',
  'var/lib/nfs': '/srv/nfs/state\n',
  'nfs.res': withoutComments(resource).replace(
    /handlers \{[^}]*\}/,
    'handlers { fence-peer "/usr/lib/heartbeat/drbd-peer-outdater -t 5"; }\nstartup { wfc-timeout 0; }',
  ),
};

/** Its lab.yaml accepts that keepalived cannot fence. */
const keepalivedOnDrbd = edited(filesOf('keepalived'), 'start.sh', /^# .*\n/m, '');

const proxy = (priority: number, ...lines: string[]): string =>
  conf(
    block('global_defs', 'router_id web'),
    block('vrrp_script alive', 'script "/usr/bin/pgrep nginx"'),
    front(priority, 'state BACKUP', 'nopreempt', tracks('alive'), ...lines),
  );

const oneProxy: Files = {
  'keepalived.conf': proxy(110, 'notify_master "/etc/keepalived/state.sh master"'),
  'state.sh': '#!/bin/sh\nlogger "$1"\n',
};

const twoProxies: Files = {
  'web1/keepalived.conf': proxy(110, unicast('192.0.2.11', '192.0.2.12')),
  'web2/keepalived.conf': proxy(100, unicast('192.0.2.12', '192.0.2.11')),
};

const withMariadb: Files = {
  ...crm(
    /primitive nfsd[^]*group.*/,
    'primitive db systemd:mariadb op monitor interval=20s\ngroup nfs files db address',
  ),
  'etc/mysql/my.cnf': '[mysqld]\ndatadir = /srv/nfs/mysql\ninnodb_flush_log_at_trx_commit = 1\n',
};

const onSharedDisk: Files = {
  'corosync.conf': pacemaker['corosync.conf'] ?? '',
  'crm.txt': `primitive keys stonith:fence_scsi params devices=/dev/sdb pcmk_host_list="nfs1 nfs2" meta provides=unfencing
primitive address IPaddr2 params ip=192.0.2.100 cidr_netmask=24 op monitor interval=20s
${nfsService.replace('/dev/drbd0', '/dev/sdb1').replace(/colocation.*\norder.*\n/, '')}`,
  'etc/fstab': '/dev/sdb1 /srv/nfs ext4 noauto 0 0\n',
};

export const clusters: readonly Files[] = [
  pacemaker,
  withPreference,
  withTwoExports,
  withWatchdog,
  withSbdDisk,
  withHostNames,
  withMoreOptions,
  withDrbd9,
  withIncludes,
  { ...pacemaker, 'crm.txt': common + iscsiService },
  heartbeat,
  { ...below('nfs1', heartbeat), ...below('nfs2', heartbeat) },
  keepalivedOnDrbd,
  oneProxy,
  twoProxies,
  withMariadb,
  onSharedDisk,
];
