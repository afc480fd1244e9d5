import { expect } from 'chai';
import { LabError, messageOf } from '../../../lab/util/errors.ts';
import { below, type Files } from '../../own-clusters/files.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi, mountOf } from './grove.ts';
import { block, check, conf, front, pair, servers, tracks } from './keepalived-files.ts';

const checked =
  (command: string, ...more: string[]) =>
  (priority: number) =>
    conf(check(0, 'web', command), front(priority, tracks('web'), ...more));
const ofHaproxy = checked('/usr/bin/pgrep haproxy');
const balancers = pair(ofHaproxy);
const bare = pair((priority) => conf(front(priority)));
const proxy = { 'etc/haproxy/haproxy.cfg': 'listen mysql\n  bind *:3306\n  server a 192.0.2.81:3306\n' };
const unit = (name: string) => `primitive app systemd:${name} op monitor interval=20s`;
const pacemaker = (name: string) => grove(unit(name), address, 'group all app addr', ...ipmi);
const onDisk = grove(mountOf('/dev/sdb1'), address, 'group all fs addr', ...ipmi);
const withNfs = (mountUnit: string): Files => ({
  ...grove(
    `primitive more systemd:${mountUnit} op monitor interval=20s`,
    unit('nfs-server'),
    mountOf('/dev/sdb1'),
    address,
    'group all fs more app addr',
    ...ipmi,
  ),
  exports: '/srv/shop *(rw,sync)\n',
});
const haCf = 'node ash yew\nbcast eth0 eth1\nauto_failback off\nstonith_host * external/ipmi a b c d\n';
const heartbeat = (resources: string): Files => ({
  'ha.cf': haCf,
  haresources: `ash 192.0.2.50 ${resources}\n`,
});
const script = (...lines: string[]) => ['#!/bin/bash', ...lines, ''].join('\n');
const onNewMaster = (command: string): Files => ({
  ...pair(checked('/usr/bin/pgrep haproxy', 'notify_master /etc/keepalived/up.sh')),
  'up.sh': script(command),
});
const setup = (a: string, b: string, ...more: string[]) =>
  script(
    `pcs cluster setup c ${a} addr=192.0.2.11 addr=10.0.0.11 ${b} addr=192.0.2.12 addr=10.0.0.12`,
    `pcs stonith create off fence_xvm pcmk_host_list="${a} ${b}" pcmk_delay_base="${a}:9s"`,
    'pcs resource defaults update resource-stickiness=100',
    `pcs resource create ip-${a} IPaddr2 ip=192.0.2.50`,
    ...more,
  );
const off = 'pcs property set stonith-enabled=false';

/** The files, followed by the findings that are no notes. */
const cases: Record<string, [Files, ...string[]]> = {
  // Signs of data.
  'the settings of MariaDB': [{ ...balancers, '50-server.cnf': '[mysqld]\n' }, 'not-checked 50-server.cnf:1'],
  'those settings in a here-document': [
    { ...balancers, 'db.sh': script('cat >/etc/my.cnf <<END', '[mysqld]', 'END') },
    'not-checked db.sh:3',
  ],
  'a container with MongoDB': [
    { ...pacemaker('haproxy'), 'compose.yml': 'services:\n  a:\n    image: mongo:8\n' },
    'not-checked compose.yml:3',
  ],
  'an unknown database with a data folder': [
    { ...pacemaker('haproxy'), 'neo4j.conf': 'server.directories.data=/var/lib/neo4j/data\n' },
    'not-checked neo4j.conf:1',
  ],
  'an unknown server with a port': [
    { ...balancers, 'etc/firebird/firebird.conf': 'RemoteBindAddress = 0.0.0.0\n' },
    'not-checked etc/firebird/firebird.conf:1',
  ],
  'an unknown program, whatever its settings are': [
    { ...balancers, 'etc/forge/app.ini': '[repository]\nROOT = /home/git/repos\n' },
    'not-checked etc/forge/app.ini:1',
  ],
  'a setting that names the file of a database': [
    { ...balancers, 'app.ini': '[store]\nPATH = /home/git/forge.db\n' },
    'not-checked app.ini:2',
  ],
  'tar in a crontab': [
    { ...heartbeat('apache2'), 'etc/cron.d/up': '* * * * * root tar cf - up | ssh yew tar xf -\n' },
    'not-checked etc/cron.d/up:1',
  ],
  'a crontab whose line ends like a heading': [
    { ...balancers, 'etc/cron.d/up': '* * * * * root rsync -aR /var/www yew:\n' },
    'not-checked etc/cron.d/up:1',
  ],
  'an unknown copying tool in a unit': [
    {
      ...balancers,
      'mirror.service': '[Service]\nExecStart=/usr/bin/rdiff-backup /srv/wiki yew::/srv/wiki\n',
    },
    'not-checked mirror.service:2',
  ],
  'rsync of unknown folders': [{ ...balancers, 'a.sh': script('rsync -a "$1" "$2"') }, 'not-checked a.sh:2'],
  'an unknown unit': [pacemaker('jira'), 'not-checked crm.txt:1'],
  'Samba without a disk': [pacemaker('smbd'), 'not-checked crm.txt:1'],
  'an unknown script of heartbeat': [heartbeat('vault-disk'), 'not-checked haresources:1'],
  'a check of an unknown process': [
    pair(checked('/usr/bin/pgrep -x ledgerd')),
    'not-checked ash/keepalived.conf:2',
  ],
  'a check of the port of PostgreSQL': [
    pair(checked('/usr/bin/nc -z localhost 5432')),
    'not-checked ash/keepalived.conf:2',
  ],
  'an unknown program on a new master': [
    onNewMaster('/opt/tt/bin/tt replicaset promote'),
    'not-checked up.sh:2',
  ],
  'Patroni beside a shared disk': [{ ...onDisk, 'patroni.yml': 'scope: a\n' }, 'not-checked patroni.yml:1'],

  'a unit that mounts the NFS state': [withNfs('var-lib-nfs.mount'), 'not-checked crm.txt:1'],
  'a unit that mounts something else': [withNfs('srv-other.mount'), 'state-stays-behind crm.txt:2'],

  // No such signs.
  'a balancer of databases': [{ ...pair(checked('/usr/bin/nc -z localhost 3306')), ...proxy }],
  'a balancer that copies its configuration': [
    {
      ...balancers,
      'push.sh': script('CONF=/etc/haproxy', 'rsync -a $CONF/ yew:$CONF/', 'scp site.pem yew:/etc/ssl/'),
      'install.sh': script('apt-get install rsync postgresql-client', 'firewall-cmd --add-service=mysql'),
      'etc/sysctl.conf': 'net.ipv4.ip_nonlocal_bind = 1\n',
      'etc/udev/rules.d/70-net.rules': 'SUBSYSTEM=="net", NAME="eth0"\n',
      'etc/modules-load.d/ipvs.conf': 'ip_vs\n',
      'etc/ssh/sshd_config': 'Port 22\n',
    },
  ],
  'a new master that sends mail': [onNewMaster('echo "$(hostname) is master" | mail root')],
  'HAProxy under Pacemaker': [{ ...pacemaker('haproxy'), ...proxy }],
  'a director under heartbeat': [heartbeat('ldirectord::ldirectord.cf LVSSyncDaemonSwap::master')],
  'a backup of a shared disk': [{ ...onDisk, 'backup.sh': script('rsync -a /srv/shop vault:/backup') }],
  'a pair of routers': [bare],

  // Services that nothing watches.
  'nginx without a check': [
    { ...bare, 'install.sh': script('dnf install nginx') },
    'unwatched ash/keepalived.conf:1',
  ],
  'a check that only pings': [
    { ...pair(checked('/usr/bin/ping -c1 192.0.2.1')), ...proxy },
    'unwatched ash/keepalived.conf:5',
  ],
  'Pacemaker with only the address of HAProxy': [
    { ...grove(address, ...ipmi), ...proxy },
    'unwatched crm.txt:1',
  ],
  'heartbeat with only the address of HAProxy': [{ ...heartbeat(''), ...proxy }, 'unwatched haresources:1'],
  'a tracked process': [
    {
      ...pair((priority) =>
        conf(block('vrrp_track_process p', 'process haproxy'), front(priority, block('track_process', 'p'))),
      ),
      ...proxy,
    },
  ],

  // Notes, and configuration inside other files.
  'notes in German': [{ ...balancers, Einrichtung: `Auf dem ersten Server:\n${front(1)}\n` }],
  'notes in lower case': [
    { 'a.sh': setup('ash', 'yew'), 'tips.txt': `when fencing is in the way\n${off}\n` },
  ],
  'an old session beside a script': [
    { 'a.sh': setup('ash', 'yew'), 'incident.txt': `[root@ash ~]# ${off}\n` },
    'not-checked incident.txt:1',
  ],
  'both servers in one text file': [{ 'lb.txt': conf(front(110), front(100)) }, 'not-checked lb.txt:1'],
  'prose in keepalived.conf itself': [
    servers(`This is the master.\n${front(110).replace('interface eth0\n', '')}\n`, conf(front(100))),
    'rejected! ash/keepalived.conf:2',
  ],
  'corosync.conf in cloud-init': [
    { 'init.yaml': 'write_files:\n  - content: |\n      totem {\n      }\n' },
    'not-checked init.yaml:1',
  ],
  'haresources by echo': [
    { 'a.sh': script('echo "ash 192.0.2.50" >/etc/ha.d/haresources') },
    'not-checked a.sh:2',
  ],
  'a mistyped address, which is no second cluster': [
    servers(conf(front(110)), conf(front(100).replace('.50', '.5'))),
    'no-takeover! ash/keepalived.conf:1',
  ],
};

const renamed = (files: Files, from: RegExp, to: string): Files =>
  Object.fromEntries(
    Object.entries(files).map(([file, text]) => [file.replace(from, to), text.replace(from, to)]),
  );

const secondClusters: Record<string, Files> = {
  'two setups of pcs': { 'live.sh': setup('ash', 'yew'), 'test.sh': setup('t1', 't2', off) },
  'two files of keepalived with other addresses': {
    'live/keepalived.conf': ofHaproxy(110),
    'test/keepalived.conf': ofHaproxy(110).replace('192.0.2', '203.0.113'),
  },
  'two sites with the same address': {
    ...below('east', balancers),
    ...below('west', renamed(balancers, /ash|yew/, 'w$&')),
  },
  'two pairs of heartbeat side by side': {
    ...renamed(heartbeat(''), /^ha/, 'web-ha'),
    ...renamed(renamed(heartbeat(''), /ash|yew/g, 'd$&'), /^ha/, 'dns-ha'),
  },
  'the DRBD of other hosts': {
    'a.sh': setup('ash', 'yew'),
    'retired/r0.res':
      'resource r0 { device /dev/drbd0; disk /dev/sdb; meta-disk internal;\n on n1 { address 10.1.0.1:7788; }\n on n2 { address 10.1.0.2:7788; } }\n',
  },
};

/** The files, the name of the software, and the target of lab measure. */
const otherSoftware: [Files, string, string][] = [
  [{ 'patroni.yml': 'scope: a\n' }, 'Patroni', 'postgres://'],
  [
    { 'db0.yml': 'restapi:\n  listen: a\netcd3:\n  hosts: b\npostgresql:\n  data_dir: /d\n' },
    'Patroni',
    'postgres://',
  ],
  [{ 'a.sh': script('gluster volume create v replica 2 ash:/b yew:/b') }, 'GlusterFS', '<a folder'],
  [{ '26379.conf': 'sentinel monitor m 192.0.2.1 6379 2\n' }, 'Redis Sentinel', "--client 'redis-cli"],
  [{ 'a.cnf': '[mysqld]\nwsrep_cluster_address=gcomm://a\n' }, 'Galera', 'mysql://'],
];

describe('what lies beside the files of a cluster', function () {
  const { findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'beside-the-cluster');

  for (const [name, [files, ...expected]] of Object.entries(cases))
    it(`gives ${expected.join(', ') || 'no finding'} for ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  for (const [name, files] of Object.entries(secondClusters))
    it(`is refused as a second cluster: ${name}`, async () => {
      expect(await findingsOf(files).catch(messageOf)).to.include('the files of 2 different clusters');
    });

  for (const [files, name, target] of otherSoftware)
    it(`is named as ${name} in ${Object.keys(files).join()}, with a way to test it`, async () => {
      const error: unknown = await findingsOf(files).catch((thrown: unknown) => thrown);
      if (!(error instanceof LabError)) expect.fail('the files were not refused');
      expect(error.message).to.include(`are for ${name}, which lab can neither audit nor build a twin of`);
      expect(error.hint).to.include(`lab measure ${target}`);
    });

  it('names no software that only notes mention', async () => {
    const refusal = await findingsOf({ 'patroni.md': 'sentinel monitor m\n' }).catch(messageOf);
    expect(refusal).to.include('contains no cluster configuration');
  });
});
