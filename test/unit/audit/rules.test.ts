import { expect } from 'chai';
import { below, edited, filesOf, smallCluster, sound, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';

const { heartbeat, pacemaker } = sound;
const crm = (from: string | RegExp, to: string, files = pacemaker) => edited(files, 'crm.txt', from, to);
const res = (from: string | RegExp, to: string, files = pacemaker) => edited(files, 'orders.res', from, to);
const corosync = (from: string | RegExp, to: string) => edited(pacemaker, 'corosync.conf', from, to);
const plus = (lines: string, files = pacemaker) => crm(/$/, `${lines}\n`, files);
const withoutHandlers = res(/ {4}(?:fence-peer|after-resync).*\n/g, '');
const unconstrained = crm(/^(?:colocation|order).*/gm, '');
const longDelay = plus('property stonith-timeout=20 priority-fencing-delay=30\nrsc_defaults priority=1');
const exported = (line: string) => ({
  ...edited(heartbeat, 'haresources', 'mysqld', 'nfs-kernel-server'),
  exports: `${line}\n`,
  'var/lib/nfs': '/var/lib/mysql/nfs\n',
});
const onZfs = crm(/Filesystem.*ext4/, 'ZFS params pool=tank', smallCluster);
const voting = (from: string | RegExp, to: string, name = 'quorum-device') =>
  edited(filesOf(name), 'corosync.conf', from, to);
const withoutDisk = {
  ...plus('property stonith-watchdog-timeout=10', filesOf('quorum-device')),
  'node/sbd': 'SBD_WATCHDOG_TIMEOUT=35\n',
};
const stateless = (lines: string): Files => ({
  'corosync.conf': (pacemaker['corosync.conf'] ?? '').replace(/ +name:.*\n/g, ''),
  'crm.txt': `primitive address IPaddr2 params ip=10.0.2.20\nrsc_defaults resource-stickiness=9\n${lines}\n`,
});
const vrrp = (check: string, script = ''): Files => ({
  'etc/keepalived/keepalived.conf': 'include conf.d/*.conf\n',
  'etc/keepalived/conf.d/a.conf': `vrrp_script up {\nscript /etc/keepalived/up.sh\n${check}\n}\nvrrp_instance a {\nnopreempt\ntrack_script {\nup\n}\nnotify_master /etc/keepalived/up.sh\nvirtual_ipaddress {\n192.0.2.9\n}\nvirtual_router_id 9\ninterface eth0\n}\n`,
  'etc/keepalived/up.sh': `#!/bin/sh\n${script}\npgrep sshd\n`,
});
const withDrbdQuorum = (quorum: string): Files => ({
  ...plus('property stonith-enabled=false', filesOf('three-nodes')),
  'files.res': `resource files { device /dev/drbd0; disk /dev/sdb; meta-disk internal; options { quorum ${quorum}; }
        ${['files1', 'files2', 'witness'].map((name, n) => `on ${name} { address 198.51.100.1${n + 1}:7788; node-id ${n}; ${n === 2 ? 'disk none;' : ''} }`).join(' ')}
        connection-mesh { hosts files1 files2 witness; } }`,
});
const iscsi = filesOf('pacemaker-iscsi');
const iscsiGroup = (members: string, files = iscsi) =>
  crm(/^group service .*/m, `group service ${members}`, files);
const withoutPortblock = crm(/^primitive (?:close|open) .*\n/gm, '', iscsi);
const longName = { ...smallCluster, 'etc/hostname': 'APP1.example.com\n' };

/** Each differs from a sound cluster in one way. */
const cases: Record<string, [Files, ...string[]]> = {
  'sound, with Pacemaker': [pacemaker],
  'sound, with heartbeat': [heartbeat],
  'no constraints': [unconstrained, 'not-tied-to-data! crm.txt:4'],
  'constraints with a tag and a set': [
    plus(
      'tag data: service\ncolocation a inf: data disks:Master\norder b Mandatory: ( disks:promote ) ( service:start )',
      unconstrained,
    ),
  ],
  'an order without the promotion': [crm('disks:promote', 'disks:start'), 'not-tied-to-data! crm.txt:4'],
  'a group without an order': [
    crm('files database address', '$& meta ordered=false'),
    'not-tied-to-data! crm.txt:5',
  ],
  'a database outside its group': [
    crm('files database address', 'files address'),
    'not-tied-to-data! crm.txt:6',
  ],
  'a mount before DRBD, in haresources': [
    edited(heartbeat, 'haresources', /(drbddisk\S+) (\S+)/, '$2 $1'),
    'not-tied-to-data! haresources:1',
  ],
  'an address outside its group': [crm('database address', 'database'), 'address-elsewhere! crm.txt:7'],
  'a cloned address': [
    plus('clone everywhere address', crm('database address', 'database')),
    'runs-twice! crm.txt:18',
  ],
  'no notifications': [crm(' meta notify=true', ''), 'without-notify! crm.txt:3'],
  'a ban that a move has left': [
    plus('location cli-ban service -inf: DB_2.example.com'),
    'no-takeover! crm.txt:18',
  ],
  'maintenance mode': [plus('property maintenance-mode=true'), 'no-takeover! crm.txt:18'],
  'a preference above the stickiness': [
    plus('location home service inf: DB_1.example.com'),
    'fails-back crm.txt:1',
  ],
  auto_failback: [edited(heartbeat, 'ha.cf', 'failback off', 'failback on'), 'fails-back ha.cf:6'],
  'a monitor that stops its service': [crm('interval=20', '$& on-fail=stop'), 'not-restarted crm.txt:6'],
  'a database without a monitor': [crm(' op monitor interval=20', ''), 'unwatched crm.txt:6'],
  'no monitor of the promoted role': [crm('op monitor interval=29s role=Master', ''), 'unwatched crm.txt:1'],
  'one device for the wrong server': [crm('list=DB_2', 'list=DB_1'), 'no-fencing! crm.txt:11'],
  'the same delay for each server, given by name': [
    crm(
      'list=DB_2.example.com',
      '$& pcmk_delay_base=DB_2.example.com:5s',
      crm('delay=4', 'pcmk_delay_base=DB_1.example.com:5s'),
    ),
    'fence-race crm.txt:14',
  ],
  'a delay as long as the timeout': [longDelay, 'fence-delay-eats-timeout crm.txt:18'],
  'that delay in Pacemaker 2.1.5': [
    { ...longDelay, 'packages.txt': 'pacemaker-2.1.5-1.el9' },
    'fence-delay-eats-timeout! crm.txt:18',
  ],
  'a delay only on a device that cannot switch a server off': [
    crm(/$/, 'primitive dump stonith:fence_kdump params pcmk_delay_max=5\n', crm('delay=4', 'delay=0')),
    'fence-race crm.txt:14',
  ],
  'that delay in Pacemaker 2.1.6': [{ ...longDelay, 'packages.txt': 'pacemaker-2.1.6-1.el9' }],
  auto_tie_breaker: [corosync('two_node', 'auto_tie_breaker'), 'votes! corosync.conf:25'],
  'quorum that is ignored': [plus('property no-quorum-policy=ignore'), 'ignores-quorum crm.txt:18'],
  'no-quorum-policy=fence': [plus('property no-quorum-policy=fence')],
  'a comment after a value of Corosync': [corosync('4000', '4000 # slow'), 'rejected! corosync.conf:7'],
  knet_mtu: [corosync('token: 4000', 'knet_mtu: 1400')],
  'neither a policy nor quorum': [
    res('fencing resource-and-stonith;', '', withoutHandlers),
    'stale-takeover! orders.res:1',
  ],
  'a policy without a handler': [withoutHandlers, 'policy-without-handler! orders.res:5'],
  'the handler of DRBD 9 with 8.4': [
    { ...res('peer.sh', 'peer.9.sh'), 'proc/drbd': 'version: 8.4.11' },
    'handler-of-other-version orders.res:8',
  ],
  'quorum with two replicas': [
    res(/disk \{ fencing.*/, 'options { quorum majority; }', withoutHandlers),
    'quorum-of-two! orders.res:5',
  ],
  'two primaries below LVM': [res('net {', '$& allow-two-primaries;'), 'two-primaries! orders.res:6'],
  'two primaries in the common section, and no file of the resource': [
    {
      ...crm('/dev/drbd0', '/dev/drbd/by-res/app/0', smallCluster),
      'app.res': 'common { net { allow-two-primaries; } }',
    },
    'two-primaries! app.res:1',
    'not-checked crm.txt:2',
  ],
  'two primaries below a file system of unknown type': [
    edited(
      edited(filesOf('keepalived'), 'start.sh', '-t ext4 ', ''),
      'web.res',
      'net {',
      '$& allow-two-primaries;',
    ),
    'no-fencing! start.sh:5',
    'stale-takeover! web.res:1',
    'two-primaries web.res:5',
  ],
  'a policy that discards writes': [
    res('net {', '$& after-sb-0pri discard-younger-primary;'),
    'discards-writes orders.res:6',
  ],
  'a handler that syncs before it halts': [
    res('handlers {', '$& pri-on-incon-degr "echo halt | wall; /sbin/halt -f";'),
    'handler-hangs orders.res:7',
  ],
  'a handler that halts without a sync': [res('handlers {', '$& pri-on-incon-degr "halt -fn";')],
  'a handler with SysRq first': [
    res('handlers {', '$& pri-on-incon-degr "echo b > /proc/sysrq-trigger; reboot -f";'),
  ],
  'a short wait at boot': [
    edited(heartbeat, 'drbd.conf', 'protocol C;', '$& startup { wfc-timeout 5; }'),
    'boots-alone drbd.conf:3',
  ],
  'an export with async': [exported('/var/lib/mysql/dumps *(rw,async)'), 'async-export! exports:1'],
  'async as the default of the first client only': [
    exported('/var/lib/mysql -rw,async a -sync b'),
    'async-export! exports:1',
  ],
  'async as a default, without a client': [exported('/var/lib/mysql -rw,async'), 'async-export! exports:1'],
  'async that is overridden, or only for readers': [exported('/var/lib/mysql -async a(rw,sync) b(ro)')],
  'an NFS server without its exports': [
    crm(/primitive share.*\n.*| share(?= address)/g, '', filesOf('quorum-device')),
    'not-checked crm.txt:8',
  ],
  'a weighted check that only mentions stopping keepalived': [
    {
      ...edited(
        filesOf('keepalived'),
        'keepalived.conf',
        /^\}/m,
        'track_script {\n up\n}\n}\nvrrp_script up {\n script /etc/keepalived/up.sh\n weight -50\n}',
      ),
      'up.sh': '#!/bin/sh\n# Do not stop keepalived here.\nkillall -0 keepalived\n',
    },
    'no-fencing! start.sh:5',
    'stale-takeover! web.res:1',
    'no-takeover! keepalived.conf:20',
  ],
  'notify_stop instead of a shutdown script': [
    edited(filesOf('keepalived'), 'keepalived.conf', /^\}[^]*/m, 'notify_stop /etc/keepalived/stop.sh\n}\n'),
    'no-fencing! start.sh:5',
    'stale-takeover! web.res:1',
    'stop-keeps-disk keepalived.conf:19',
  ],
  'a shutdown script that does not demote': [
    {
      ...edited(filesOf('keepalived'), 'keepalived.conf', /(shutdown_script .*)stop.sh/, '$1log.sh'),
      'log.sh': '#!/bin/sh\n# drbdadm secondary web\nlogger keepalived stops\n',
    },
    'no-fencing! start.sh:5',
    'stale-takeover! web.res:1',
    'stop-keeps-disk start.sh:5',
  ],
  'protocol A': [
    edited(heartbeat, 'drbd.conf', 'protocol C', 'protocol A'),
    'async-replication! drbd.conf:3',
  ],
  'no flushes, in the old spelling': [
    edited(heartbeat, 'drbd.conf', 'disk {', '$& no-disk-flushes;'),
    'no-flushes drbd.conf:5',
  ],
  'a mount of the disk below DRBD': [
    edited(heartbeat, 'haresources', 'drbd0', 'sda7'),
    'not-replicated! haresources:1',
  ],
  'one instance of DRBD': [crm('notify=true', '$& clone-max=1'), 'not-replicated! crm.txt:3'],
  'a database on the local disk': [crm('/srv/orders/data', '/srv/data'), 'not-replicated! crm.txt:6'],
  'an export of the local disk': [
    exported('/var/lib *(rw,fsid=0)\n/home *(rw)'),
    'not-replicated! exports:2',
  ],
  'two promotions of one primary': [crm('notify=true', '$& promoted-max=2'), 'two-primaries crm.txt:3'],
  'two devices with one address': [crm('198.51.100.2', '198.51.100.1'), 'no-fencing crm.txt:15'],
  'two devices with one address and two ports': [crm('198.51.100.2', '198.51.100.1 ipport=6231')],
  'data that needs only quorum': [plus('rsc_defaults requires=quorum'), 'no-fencing crm.txt:18'],
  'no fencing at the start': [plus('property startup-fencing=false'), 'no-fencing crm.txt:18'],
  'devices without a delay': [crm('delay=4', 'delay=0'), 'fence-race crm.txt:14'],
  'a timeout below msgwait': [
    plus('property stonith-timeout=5', filesOf('sbd')),
    'fence-delay-eats-timeout! sbd.txt:5',
  ],
  'ZFS after the promotion': [onZfs],
  'ZFS without an order': [crm(/^order.*/m, '', onZfs), 'not-checked crm.txt:6'],
  'an unknown service before ZFS': [
    crm('files application', 'application files', onZfs),
    'not-checked crm.txt:8',
  ],
  'an unknown service outside its group': [
    crm('files application', 'files', smallCluster),
    'not-checked crm.txt:8',
  ],
  'a notice outside the group': [plus('primitive mail MailTo params email=root op monitor interval=60')],
  'two_node with three nodes': [
    voting('provider', 'two_node: 1\n$&', 'three-nodes'),
    'votes! corosync.conf:34',
    'fence-race crm.txt:19',
  ],
  'a quorum device with a tie breaker': [
    voting('provider', 'auto_tie_breaker: 1\n$&'),
    'rejected! corosync.conf:27',
  ],
  'a handler after a resync that has another job': [
    res(/crm-unfence-peer/, 'unsnapshot-resync-target-lvm'),
    'never-unfenced! orders.res:8',
  ],
  'a script of the user that may lift a ban': [
    res(/\/usr\/lib\/drbd\/crm-unfence-peer/, '/opt/after'),
    'never-unfenced orders.res:8',
  ],
  'a ban that no handler lifts': [res(/after-resync-target[^;]*;/, ''), 'never-unfenced! orders.res:8'],
  'a cipher without a hash': [voting('crypto_hash: sha256', ''), 'rejected! corosync.conf:1'],
  'a token of 3 ms, with encryption': [voting('token: 3000', 'token: 3'), 'rejected! corosync.conf:1'],
  'a quorum device with two_node': [voting('provider', 'two_node: 1\n$&'), 'rejected! corosync.conf:27'],
  'a wait that is shorter than the watchdog': [withoutDisk, 'watchdog-without-sbd! crm.txt:26'],
  'a wait that is shorter than the default of the watchdog': [
    {
      ...plus('property stonith-watchdog-timeout=3', filesOf('three-nodes')),
      'node/sbd': 'SBD_PACEMAKER=yes\n',
    },
    'watchdog-without-sbd! crm.txt:27',
  ],
  'a wait that Pacemaker derives from the watchdog': [
    {
      ...plus('property stonith-watchdog-timeout=-1', filesOf('three-nodes')),
      'node/sbd': 'SBD_PACEMAKER=yes\n',
    },
  ],
  'a disk of SBD, and a slow quorum device': [
    voting('two_node: 1', 'device {\nmodel: net\nnet {\nhost: 192.0.2.20\n}\n}', 'sbd'),
    'sbd-needs-disk sbd.txt:2',
  ],
  'priority-fencing-delay without a priority': [
    crm(' priority=1', '', filesOf('sbd')),
    'fence-race crm.txt:14',
  ],
  'one device for both, without a delay': [crm(/^property.*/m, '', filesOf('sbd')), 'fence-race crm.txt:14'],
  'a plain clone of DRBD 9': [
    {
      ...crm('ms disks', 'clone disks'),
      'proc/drbd': 'version: 9.2.0',
      'orders.res': (pacemaker['orders.res'] ?? '').replaceAll('peer.sh', 'peer.9.sh'),
    },
    'never-promoted! crm.txt:3',
  ],
  'a cloned address that a set ties to DRBD': [
    plus(
      'clone all address\ncolocation once inf: all service disks:Master',
      crm('database address', 'database'),
    ),
  ],
  'a volume group whose name begins with drbd': [crm(/shop/g, 'drbdvg')],
  'an address on lo': [crm('ip=192.0.2.100', '$& nic=lo', smallCluster)],
  'no fencing, and no data': [stateless('property stonith-enabled=false'), 'no-fencing crm.txt:3'],
  'a database that replicates itself': [
    stateless(
      'primitive db pgsqlms\nclone dbs db meta promotable=true\ncolocation a inf: address dbs:Promoted\nprimitive off stonith:fence_apc params pcmk_delay_base=node1:9s',
    ),
    'not-checked crm.txt:3',
  ],
  'a check of keepalived without a weight': [vrrp('')],
  'a weight beside a check without one': [
    edited(
      vrrp('weight -20\n}\nvrrp_track_process nginx {'),
      'etc/keepalived/conf.d/a.conf',
      'notify_master',
      'track_process {\nnginx weight 0\n}\n$&',
    ),
    'no-takeover etc/keepalived/conf.d/a.conf:10',
  ],
  'a weight with nopreempt': [vrrp('weight -20'), 'no-takeover! etc/keepalived/conf.d/a.conf:8'],
  'a weight of a check that stops keepalived': [
    vrrp('weight -20', 'pgrep nginx || systemctl stop keepalived'),
  ],
  'a mount without fstab': [vrrp('', 'mount /srv'), 'not-checked etc/keepalived/up.sh:2'],
  'a mount by fstab': [
    { ...vrrp('', 'mount /srv'), 'etc/fstab': '/dev/sdb /srv xfs noauto\n' },
    'no-fencing! etc/keepalived/up.sh:2',
  ],
  'an include without its file': [
    edited(vrrp(''), 'etc/keepalived/keepalived.conf', /$/, 'include /opt/more.conf\n'),
    'not-checked etc/keepalived/keepalived.conf:2',
  ],
  'a full host name with DRBD 8.4': [longName, 'unknown-node! etc/hostname:1'],
  'a full host name with DRBD 9': [
    edited({ ...longName, 'proc/drbd': 'version: 9.2.0' }, 'app.res', /peer\.sh/g, 'peer.9.sh'),
  ],
  'no fencing, but the quorum of DRBD': [withDrbdQuorum('majority'), 'no-fencing crm.txt:27'],
  'no fencing, but a quorum of two of three replicas': [withDrbdQuorum('2'), 'no-fencing crm.txt:27'],
  'another host name': [
    { ...heartbeat, 'etc/hostname': 'left.example.com\n' },
    'unknown-node! etc/hostname:1',
    'unknown-node! etc/hostname:1',
  ],
};

describe('the rules of the audit', function () {
  const { auditOf, findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'rules');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`find ${expected[0] ?? 'nothing'} for: ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  it('tell a disabled monitor from a missing one', async () => {
    const found = await findingsOf(crm('interval=20', '$& enabled=false'));
    expect(found.find(({ id }) => id === 'unwatched')?.remedy).to.equal('Remove enabled=false.');
  });

  it('do not count a fence device for tests as protection of a single link', async () => {
    const oneLink = edited(heartbeat, 'ha.cf', 'eth0 eth1', 'eth0');
    const severityFor = async (files: Files) =>
      (await findingsOf(files)).find(({ id }) => id === 'one-link')?.severity;
    expect(await severityFor(oneLink)).to.equal('note');
    expect(await severityFor(edited(oneLink, 'ha.cf', /external\/ipmi/g, 'ssh'))).to.equal('warning');
  });

  const reversed = crm('service disks:Master', 'disks:Master service');
  const fromTemplate = (operations: string) =>
    crm(
      /primitive database pgsql (.*) op monitor.*/,
      `rsc_template db pgsql $1 ${operations}\nprimitive database @db`,
    );
  const withStateIn = (folder: string) =>
    plus(
      'primitive other Filesystem params device=/dev/sdc directory=/srv/other fstype=ext4',
      crm('nfsd nfsserver', `$& params nfs_shared_infodir=${folder}/info`, filesOf('lost-locks')),
    );
  const inNfsGroup = (members: string, definitions: string) =>
    crm(/group nfs .*/, `${definitions}\ngroup nfs ${members}`, filesOf('lost-locks'));
  const linking = (link: string) =>
    inNfsGroup(
      'files state nfsd share address',
      `primitive state symlink params link=${link} target=/srv/nfs/state`,
    );
  const portblock = (action: string) =>
    `primitive ${action} portblock params ip=192.0.2.100 portno=2049 protocol=tcp action=${action}`;
  const blocking = (first: string) =>
    inNfsGroup(`${first} share unblock`, ['block', 'unblock'].map(portblock).join('\n'));
  const blockingFor = (ip: string) =>
    crm(/(portblock params ip=)\S+/g, `$1${ip}`, blocking('block files address nfsd'));
  const withNfsLineOf = (node: string) => ({
    ...edited(filesOf('heartbeat-nfs'), 'haresources', ' nfs-kernel-server', `\n${node}$&`),
    'var/lib/nfs': '/srv/home/nfs\n',
  });
  const pingRule =
    'primitive ping ocf:pacemaker:ping params host_list=10.0.2.1\nclone pings ping\nlocation reachable service rule -inf: not_defined pingd or pingd lte 0';
  const withEmptyInclude = {
    ...edited(vrrp(''), 'etc/keepalived/keepalived.conf', /$/, 'include more.d/*.cfg\n'),
    'etc/hostname': 'web1\n',
  };
  const qdevice = filesOf('quorum-device');
  const withPing = edited(heartbeat, 'ha.cf', /$/, 'ping 203.0.113.1\n');
  const withIpfail = edited(withPing, 'ha.cf', /$/, 'respawn hacluster /usr/lib64/heartbeat/ipfail\n');
  const secondDelay = (delay: string) => crm('list=DB_2.example.com', `$& ${delay}`);
  const sbdDelay = (delay: string) =>
    crm('scsi-sbd', `$& pcmk_delay_base=${delay}`, crm(/^property.*/m, '', filesOf('sbd')));
  const withoutHostLists = crm(/ pcmk_host_list=\S+/g, '');
  const withLevels = (levels: string) =>
    plus(`primitive kdump stonith:fence_kdump\nfencing_topology nfs1: ${levels}`, qdevice);
  const watchdogFor = (hosts: string) =>
    crm(
      /primitive power-nfs2.*\n.*/,
      `primitive watchdog stonith:fence_watchdog params pcmk_host_list=${hosts}`,
      withoutDisk,
    );
  const shortOff = crm('delay=4', 'delay=30 pcmk_reboot_timeout=120 pcmk_off_timeout=30');
  const withWeight = (weight: number, more = '') => {
    const server = (priority: number) =>
      edited(
        vrrp(`weight ${weight}`),
        'etc/keepalived/conf.d/a.conf',
        'nopreempt',
        `priority ${priority}${more}`,
      );
    return { ...below('web1', server(110)), ...below('web2', server(100)) };
  };
  const pingScore = (multiplier: number) =>
    plus(
      pingRule.replace('params', `params multiplier=${multiplier}`).replace(/-inf.*/, 'pingd: defined pingd'),
    );
  const tunedLinks = corosync(
    'transport: knet',
    '$&\ninterface {\nlinknumber: 0\n}\ninterface {\nlinknumber: 1\n}',
  );
  const pcsLevels = (...levels: string[]) =>
    edited(
      filesOf('shared-disk'),
      'setup.sh',
      /$/,
      `pcs stonith create kd fence_kdump\n${levels.map((each) => `pcs stonith level add ${each}\n`).join('')}`,
    );
  const levelForRack = (rack: number) =>
    plus(
      `node 1: DB_1.example.com attributes rack=1\nnode 2: DB_2.example.com\nprimitive dump stonith:fence_kdump\nfencing_topology attr:rack=${rack} dump`,
    );
  const withFallback = (fallbackDelay: string, firstDelay: string) =>
    plus(
      `primitive pdu stonith:fence_apc params ip=192.0.2.8 username=a pcmk_host_list=DB_1.example.com ${fallbackDelay}\nfencing_topology DB_1.example.com: ipmi1 pdu`,
      crm('delay=4', ` ${firstDelay}`),
    );
  const optIn = plus('property symmetric-cluster=false');
  const keepalived = filesOf('keepalived');
  const withRouterIds = (...ids: number[]): Files =>
    Object.assign(
      {},
      ...ids.map((id, n) =>
        below(`web${n + 1}`, edited(keepalived, 'keepalived.conf', '_id 51', `_id ${id}`)),
      ),
    ) as Files;
  const withSecondCorosync = (edit: (text: string) => string) => {
    const { 'corosync.conf': text = '', ...shared } = pacemaker;
    return { ...shared, 'a/corosync.conf': text, 'b/corosync.conf': edit(text) };
  };
  const promoting = (command: string) => ({
    ...edited(keepalived, 'start.sh', /^until[^]*done/m, command),
    'proc/drbd': 'version: 8.4.11',
  });
  const accepting = (id: string) => ({
    ...heartbeat,
    'lab.yaml': `accept: [{ id: ${id}, reason: known }]\n`,
  });
  const notes: [string, Files, Files][] = [
    ['unused-accept', accepting('no-fencing'), accepting('unwatched')],
    [
      'not-read',
      { ...pacemaker, 'notes.md': '```\npcs resource create a IPaddr2 ip=10.0.2.9\n```\n' },
      pacemaker,
    ],
    ['no-twin', crm(/fstype=\w+/, 'fstype=btrfs'), pacemaker],
    ['one-link', edited(heartbeat, 'ha.cf', 'eth0 eth1', 'eth0'), heartbeat],
    ['clients-unwatched', heartbeat, withIpfail],
    ['clients-unwatched', withPing, withIpfail],
    ['clients-unwatched', plus(pingRule.replace(/location.*/, '')), plus(pingRule)],
    ['fence-race', secondDelay('pcmk_delay_base=4s'), secondDelay('pcmk_delay_base=9s')],
    ['fence-race', secondDelay('delay=4'), secondDelay('delay=9 pcmk_delay_max=5')],
    ['fence-race', sbdDelay('5s'), sbdDelay('"app1:0s;app2:5s"')],
    ['fence-race', plus('property no-quorum-policy=ignore', qdevice), qdevice],
    ['no-fencing', crm(/primitive ipmi2.*\n.*/, '', withoutHostLists), withoutHostLists],
    ['no-fencing', withLevels('kdump,power-nfs1'), withLevels('kdump power-nfs1')],
    ['no-fencing', withLevels('kdump'), withLevels('power-nfs1')],
    ['fence-race', withFallback('pcmk_delay_base=5s', 'delay=0'), withFallback('', 'delay=4')],
    ['no-fencing', levelForRack(1), levelForRack(2)],
    [
      'no-fencing',
      optIn,
      plus('location a ipmi1 0: DB_2.example.com\nlocation b ipmi2 0: DB_1.example.com', optIn),
    ],
    ['servers-differ', withRouterIds(52, 53), withRouterIds(52, 52)],
    ['never-promoted', promoting('true'), promoting('for r in web; do drbdadm primary "$r"; done')],
    ['not-checked', promoting('drbdadm primary $RES'), promoting('RES=web; drbdadm primary $RES')],
    [
      'not-checked',
      promoting('for r in $(cat list); do drbdadm primary $r; done'),
      promoting('for r in web; do drbdadm primary $r; done'),
    ],
    [
      'servers-differ',
      withSecondCorosync((text) => text.replace(/(?<=nodeid: )\d/g, (id) => String(3 - Number(id)))),
      withSecondCorosync((text) => text.replace(/(node \{[^}]*\})(\s*)(node \{[^}]*\})/, '$3$2$1')),
    ],
    ['forced-promotion', promoting('drbdadm primary --force $1'), promoting('drbdadm primary $1')],
    ['no-fencing', watchdogFor('nfs1'), watchdogFor('"nfs1 nfs2"')],
    ['fence-delay-eats-timeout', crm('delay=4', 'delay=70 pcmk_off_timeout=200'), shortOff],
    ['fence-delay-eats-timeout', plus('property stonith-action=off', shortOff), shortOff],
    ['fence-delay-eats-timeout', longDelay, crm('rsc_defaults priority=1', '', longDelay)],
    ['stale-takeover', edited(heartbeat, 'ha.cf', /respawn.*/, ''), heartbeat],
    [
      'policy-without-handler',
      edited(heartbeat, 'drbd.conf', 'drbd-peer-outdater', 'crm-fence-peer.sh'),
      heartbeat,
    ],
    ['state-stays-behind', crm(' nfsserver ', ' systemd:nfs-server ', qdevice), qdevice],
    ['no-takeover', withWeight(2), withWeight(-20)],
    ['no-takeover', withWeight(-2), withWeight(0, '\ntrack_file {\nlevel weight -2\n}')],
    ['stale-takeover', res('crm-fence-peer.sh', 'drbd-peer-outdater'), pacemaker],
    ['stale-takeover', res(/disk \{ fencing.*/, 'options { quorum 1; }', withoutHandlers), pacemaker],
    ['clients-unwatched', pingScore(1), pingScore(1000)],
    ['one-link', edited(tunedLinks, 'corosync.conf', /ring1_addr.*/g, ''), tunedLinks],
    ['no-fencing', pcsLevels('1 nfs1 kd'), pcsLevels('1 nfs1 kd', '2 nfs1 power-nfs1')],
    ['no-fencing', crm(/DB_[12].example.com(?: \\\n +delay=4)?/g, '$& meta target-role=stopped'), pacemaker],
    [
      'no-fencing',
      plus(
        'group power ipmi1 ipmi2\nlocation a power -inf: DB_1.example.com\nlocation b power -inf: DB_2.example.com',
      ),
      plus('group power ipmi1 ipmi2'),
    ],
    ['no-fencing', plus('group power ipmi1 ipmi2 meta target-role=Stopped'), plus('group power ipmi1 ipmi2')],
    [
      'no-fencing',
      plus('location a ipmi1 rule -inf: #uname eq DB_2.example.com'),
      plus('location a ipmi1 rule -inf: #uname eq DB_1.example.com'),
    ],
    [
      'no-fencing',
      plus('location a ipmi1 rule -inf: #uname ne DB_1.example.com or defined x'),
      plus('location a ipmi1 rule -inf: #uname ne DB_1.example.com and defined x'),
    ],
    ['unwatched', fromTemplate(''), fromTemplate('op monitor interval=20')],
    ['state-stays-behind', withStateIn('/srv/other'), withStateIn('/srv/nfs')],
    ['fence-race', crm('delay=4', 'delay=0'), crm(/fence_ipmilan/g, 'fence_scsi', crm('delay=4', 'delay=0'))],
    ['no-takeover', plus('property maintenance-mode=true', reversed), reversed],
    ['state-stays-behind', linking('/var/lib/nfs/rmtab'), linking('/var/lib/nfs')],
    ['address-before-export', blocking('files address nfsd block'), blocking('block files address nfsd')],
    [
      'state-stays-behind',
      linking('/var/lib/nfs/sm'),
      { ...linking('/var/lib/nfs/sm'), 'nfs.conf': '[nfsd]\nvers4=n\n' },
    ],
    ['state-stays-behind', linking('/var/lib/nfs/ganesha'), linking('/var/lib/nfs/')],
    ['address-before-export', blockingFor('192.0.2.99'), blockingFor('192.0.2.0/24')],
    ['state-stays-behind', withNfsLineOf('south'), withNfsLineOf('north')],
    ['no-takeover', plus('location ban service -inf: DB_2.example.com', reversed), plus(pingRule, reversed)],
    ['fence-race', crm('delay=4', 'delay=0'), crm('fence_ipmilan', 'fence_scsi', crm('delay=4', 'delay=0'))],
    [
      'not-checked',
      withEmptyInclude,
      { ...withEmptyInclude, 'packages.txt': 'ii  keepalived  1:2.2.7-1+b2\n' },
    ],
    [
      'address-before-export',
      crm(/(?<=unblock portblock params ip=)\S+/, '192.0.2.99', blockingFor('0.0.0.0/0')),
      blockingFor('0.0.0.0/0'),
    ],
    ['address-before-lun', iscsiGroup('close address target open lun1'), iscsi],
    ['address-before-lun', crm('100:3260', '100:3261', iscsi), crm(/3260/g, '3261', iscsi)],
    ['racy-unfencing', pacemaker, res('after-resync-target', 'unfence-peer')],
    ['unwatched', heartbeat, edited(heartbeat, 'haresources', 'backup', 'mon')],
  ];
  it('only warn of a missing promotion if DRBD may promote itself at boot', async () => {
    const unmanaged = {
      ...stateless('primitive files Filesystem params device=/dev/drbd0 directory=/srv fstype=ocfs2'),
      'nfs.res': qdevice['nfs.res'] ?? '',
      'proc/drbd': 'version: 8.4.11',
    };
    const atBoot = edited(
      unmanaged,
      'nfs.res',
      'net {',
      'startup { become-primary-on both; } net { allow-two-primaries;',
    );
    expect(await verdictsOf(unmanaged)).to.include('never-promoted! crm.txt:3');
    expect(await verdictsOf(atBoot)).to.include('never-promoted crm.txt:3');
  });

  it('rate an address before a LUN by how long the target lacks that LUN', async () => {
    const verdictsOnOrder = async (files: Files) =>
      (await verdictsOf(files)).filter((each) => each.startsWith('address-before-lun'));
    const addressFirst = iscsiGroup('address target lun1', withoutPortblock);
    const withTgt = crm(/lio-t(?: portals=\S+)?/g, 'tgt', addressFirst);
    expect(await verdictsOnOrder(addressFirst)).to.deep.equal(['address-before-lun! crm.txt:7']);
    expect(await verdictsOnOrder(withTgt)).to.deep.equal(['address-before-lun crm.txt:7']);
    expect(await verdictsOnOrder(iscsiGroup('target lun1 address', withoutPortblock))).to.deep.equal([]);
  });

  it('only note an address before a LUN if the clients can use another one', async () => {
    const withSecond = plus('primitive second IPaddr2 params ip=192.0.2.101', withoutPortblock);
    const findings = await findingsOf(iscsiGroup('address target lun1 second', withSecond));
    expect(findings.find(({ id }) => id === 'address-before-lun')?.severity).to.equal('note');
  });

  it('name the target and the LUN whose absence a run can confirm', async () => {
    const { findings } = await auditOf(iscsiGroup('address target lun1', withoutPortblock));
    expect(findings.find(({ id }) => id === 'address-before-lun')?.about).to.deep.equal(['target', 'lun1']);
  });

  it('blame a node in standby only if no other node is left', async () => {
    const remedies = async (lines: string) =>
      (
        await findingsOf({
          'crm.txt': `node 1: a\nnode 2: b attributes standby=on\nprimitive address IPaddr2 params ip=10.0.2.20\nproperty stonith-enabled=false no-quorum-policy=ignore\n${lines}\n`,
        })
      ).flatMap(({ id, remedy }) => (id === 'no-takeover' ? remedy : []));
    expect(await remedies('')).to.deep.equal(['The likely cause is that b is in standby or maintenance.']);
    expect(await remedies('node 3: c\nlocation left address -inf: c')).to.deep.equal([
      'The likely cause is the constraint left.',
    ]);
    const threeBans = ['a', 'c', 'd'].map((node) => `location not-${node} address -inf: ${node}`).join('\n');
    expect(await remedies(`node 3: c\nnode 4: d\nnode 5: e\n${threeBans}`)).to.deep.equal([
      'The likely cause is the constraint not-a or not-c or not-d.',
    ]);
  });

  for (const [id, bad, good] of notes)
    it(`note ${id} only where it applies`, async () => {
      const count = async (files: Files) => (await findingsOf(files)).filter((each) => each.id === id).length;
      expect([await count(bad), await count(good)]).to.deep.equal([1, 0]);
    });
});
