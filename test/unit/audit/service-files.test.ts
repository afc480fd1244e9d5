import { expect } from 'chai';
import { below, edited, filesOf, sound, type Files } from '../../own-clusters/files.ts';
import { plannedTwin, refusalOf } from '../provisioners/twin/planned-twin.ts';
import { auditWithStoredAnswers } from './audit-files.ts';
import { address, grove, ipmi, mountOf } from './grove.ts';
import { check, conf, front, pair, tracks } from './keepalived-files.ts';

/** A cluster whose service, in line 1 of crm.txt, moves with a mount on /srv/shop. */
const serving = (agent: string): Files =>
  grove(
    `primitive app ${agent} op monitor interval=20s`,
    mountOf('/dev/sdb1'),
    address,
    'group shop fs app addr',
    ...ipmi,
  );
const lines = (...all: string[]): string => `${all.join('\n')}\n`;
const script = (...all: string[]): string => lines('#!/bin/sh', ...all);

const mariadb = serving('systemd:mariadb');
const mysqlAgent = serving('mysql params config=/etc/mysql/shop.cnf datadir=/srv/shop/db');
const pgsql = serving('pgsql params pgdata=/srv/shop/pg');
const postgresql = serving('systemd:postgresql');
const samba = serving('systemd:smbd');
const wiki = serving('systemd:wiki');
const web = serving('systemd:nginx');
const nfs = filesOf('quorum-device');

const myCnf = (...options: string[]): string => lines('[mysqld]', 'datadir = /srv/shop/db', ...options);
const lazy = 'innodb_flush_log_at_trx_commit = 2';
const withMyCnf = (...options: string[]): Files => ({ ...mariadb, 'etc/my.cnf': myCnf(...options) });
const debianPg = 'etc/postgresql/15/main/postgresql.conf';
const withShares = (...all: string[]): Files => ({ ...samba, 'etc/samba/smb.conf': lines(...all) });
const share = (path: string): string[] => [`[${path}]`, `path = ${path}`, 'read only = no'];

const stock: Files = {
  'etc/mysql/my.cnf': lines(
    '[client-server]',
    '!includedir /etc/mysql/conf.d/',
    '!includedir /etc/mysql/mariadb.conf.d/',
  ),
  'etc/mysql/mariadb.conf.d/50-server.cnf': lines('[mysqld]', '#datadir = /var/lib/mysql', 'basedir = /usr'),
  [debianPg]: lines(
    "data_directory = '/var/lib/postgresql/15/main'",
    '#fsync = on',
    "include_dir = 'conf.d'",
  ),
  'etc/samba/smb.conf': lines(
    '[homes]',
    'read only = No',
    '[printers]',
    'path = /var/tmp',
    'printable = yes',
  ),
  'etc/redis/redis.conf': lines('dir /var/lib/redis', 'appendonly no'),
};
const { 'crm.txt': wikiResources = '', ...besideResources } = wiki;
const wikiReport: Files = {
  ...besideResources,
  'sos_commands/pacemaker/crm_configure_show': wikiResources,
  'etc/cups/cupsd.conf': 'Listen localhost:631\n',
};

/** The files, followed by the findings that are no notes. */
const cases: Record<string, [Files, ...string[]]> = {
  // MySQL and MariaDB.
  'a my.cnf that flushes': [withMyCnf('innodb_flush_log_at_trx_commit=1')],
  'a my.cnf that does not': [withMyCnf(lazy), 'lazy-writes! etc/my.cnf:3'],
  'another spelling, with CRLF': [
    {
      ...mariadb,
      'db.txt':
        '[MariaDB]\r\n[mysqld]\r\ndatadir=/srv/shop\r\nloose-innodb-flush-log-at-trx-commit="0" # fast\r\n',
    },
    'lazy-writes! db.txt:4',
  ],
  'an included folder that sets it': [
    { ...withMyCnf('!includedir /etc/my.cnf.d'), 'etc/my.cnf.d/z.cnf': lines('[server]', lazy) },
    'lazy-writes! etc/my.cnf.d/z.cnf:2',
  ],
  'an included folder that takes it back': [
    {
      ...withMyCnf(lazy, '!includedir /etc/my.cnf.d/'),
      'etc/my.cnf.d/z.cnf': lines('[mysqld]', lazy.replace('2', '1')),
    },
  ],
  'a file that nothing includes, and that would take it back': [
    { ...withMyCnf(lazy), 'etc/my.cnf.d/z.cnf': lines('[mysqld]', lazy.replace('2', '1')) },
    'lazy-writes! etc/my.cnf:3',
  ],
  'a file that nothing includes, and that would set it': [
    { ...withMyCnf(), 'tuning.cnf': lines('[mysqld]', lazy) },
    'not-checked tuning.cnf:2',
  ],
  'a missing include': [withMyCnf('!include /etc/site.cnf'), 'not-checked etc/my.cnf:3'],
  'an endless include': [withMyCnf('!include /etc/my.cnf'), 'not-checked etc/my.cnf:3'],
  'a section for one release': [withMyCnf('[mariadb-10.11]', lazy), 'not-checked etc/my.cnf:4'],
  'a template': [
    { ...mariadb, 'my.cnf.j2': myCnf(lazy.replace('2', '{{ flush }}')) },
    'not-checked my.cnf.j2:3',
  ],
  'no doublewrite buffer': [withMyCnf('skip-innodb-doublewrite'), 'lazy-writes etc/my.cnf:3'],
  'one of two servers': [
    { ...below('ash', withMyCnf()), ...below('yew', withMyCnf(lazy)) },
    'lazy-writes! yew/etc/my.cnf:3',
  ],
  'one of two folders beside shared files': [
    { ...mariadb, 'ash/my.cnf': myCnf(lazy), 'yew/my.cnf': myCnf() },
    'lazy-writes! ash/my.cnf:3',
  ],
  'a here-document': [
    { ...mariadb, 'db.sh': script('cat >/etc/my.cnf <<END', `${myCnf(lazy)}END`) },
    'lazy-writes! db.sh:5',
  ],
  'a script that appends it': [
    { ...withMyCnf(), 'db.sh': script(`echo "${lazy}" >>/etc/my.cnf`) },
    'not-checked db.sh:2',
  ],
  'a script that edits it': [
    { ...withMyCnf(), 'db.sh': script(`sed -i 's/^#innodb_flush_log.*/${lazy}/' /etc/my.cnf`) },
    'not-checked db.sh:2',
  ],
  'a drop-in that passes it': [
    {
      ...withMyCnf(),
      'etc/systemd/system/mariadb.service.d/a.conf':
        'Environment=MYSQLD_OPTS=--innodb-flush-log-at-trx-commit=0\n',
    },
    'not-checked etc/systemd/system/mariadb.service.d/a.conf:1',
  ],
  'the file that the agent names': [
    { ...mysqlAgent, ...stock, 'etc/mysql/shop.cnf': lines('[mysqld]', 'datadir=/var/lib/mysql', lazy) },
    'lazy-writes! etc/mysql/shop.cnf:3',
  ],
  'a data folder beside the mount': [withMyCnf('datadir=/var/lib/mysql'), 'not-replicated! etc/my.cnf:3'],
  'a redo log beside the mount': [
    withMyCnf('innodb_log_group_home_dir=/ssd'),
    'not-replicated! etc/my.cnf:3',
  ],
  'the default data folder': [{ ...mariadb, ...stock }, 'not-checked etc/mysql/my.cnf:1'],
  'a data folder that a script only prepares': [
    { ...mariadb, 'my.cnf': '[mysqld]\n', 'db.sh': script('mysql_install_db --datadir=/srv/shop/db') },
    'not-checked my.cnf:1',
  ],
  'a data folder that the default of the agent overrides': [
    { ...serving('mysql'), 'my.cnf': myCnf() },
    'not-checked crm.txt:1',
  ],
  heartbeat: [{ ...sound.heartbeat, 'my.cnf': lines('[mysqld]', lazy) }, 'lazy-writes! my.cnf:2'],
  'a script of its own that starts it': [
    { ...serving('lsb:shop'), 'etc/init.d/shop': script('service mysql "$1"'), 'my.cnf': myCnf(lazy) },
    'lazy-writes! my.cnf:3',
  ],

  // PostgreSQL.
  'fsync in start_opt': [
    serving('pgsql params pgdata=/srv/shop/pg start_opt="-p 5432 -c fsync=off"'),
    'lazy-writes! crm.txt:1',
  ],
  '-F in start_opt': [serving('pgsql params pgdata=/srv/shop/pg start_opt="-F"'), 'lazy-writes! crm.txt:1'],
  'a loose postgresql.conf': [
    { ...pgsql, 'postgresql.conf': "Synchronous_Commit 'off'\n" },
    'lazy-writes! postgresql.conf:1',
  ],
  'ALTER SYSTEM that takes it back': [
    { ...pgsql, 'postgresql.conf': 'fsync = off\n', 'postgresql.auto.conf': "fsync = 'on'\n" },
  ],
  'ALTER SYSTEM in a script': [
    { ...pgsql, 'tune.sql': 'ALTER SYSTEM SET synchronous_commit TO off;\n' },
    'not-checked tune.sql:1',
  ],
  'the stock cluster beside that of the agent': [{ ...pgsql, ...stock }],
  'the stock cluster as the service': [{ ...postgresql, ...stock }, `not-replicated! ${debianPg}:1`],
  "Debian's conf.d": [
    {
      ...postgresql,
      [debianPg]: lines("data_directory = '/srv/shop/pg'", "include_dir = 'conf.d'"),
      'etc/postgresql/15/main/conf.d/fast.conf': 'fsync=false\n',
    },
    'lazy-writes! etc/postgresql/15/main/conf.d/fast.conf:1',
  ],
  'PGDATA beside the mount': [
    {
      ...postgresql,
      'etc/systemd/system/postgresql.service.d/a.conf': 'Environment=PGDATA=/var/lib/pgsql/data\n',
    },
    'not-checked etc/systemd/system/postgresql.service.d/a.conf:1',
  ],

  // Samba.
  'a share on the mount, and the stock ones': [
    withShares(stock['etc/samba/smb.conf'] ?? '', ...share('/srv/shop/%U')),
  ],
  'a share beside the mount': [
    withShares('[a]', 'Directory = /srv/a', 'Write OK = Yes'),
    'not-replicated! etc/samba/smb.conf:2',
  ],
  'a read-only share beside the mount': [withShares(...share('/srv/shop'), '[iso]', 'path = /srv/iso')],
  'one of two shares beside the mount': [
    withShares(...share('/srv/shop'), ...share('/scratch')),
    'not-replicated etc/samba/smb.conf:5',
  ],
  'only home folders': [withShares('[homes]', 'writable = yes'), 'not-checked etc/samba/smb.conf:1'],
  'shares in the registry': [
    withShares('[global]', 'config backend = registry'),
    'not-checked etc/samba/smb.conf:2',
  ],
  'no strict sync': [
    withShares('[global]', 'strict sync = no', ...share('/srv/shop')),
    'lazy-writes! etc/samba/smb.conf:2',
  ],

  // Services for which lab has no reader.
  Redis: [{ ...serving('systemd:redis-server'), ...stock }, 'not-checked etc/redis/redis.conf:1'],
  'a file that is named after the unit': [
    { ...wikiReport, 'etc/wikid/main.ini': 'a = b\n' },
    'not-checked etc/wikid/main.ini:1',
  ],
  'a file that the unit names': [
    {
      ...wikiReport,
      'etc/systemd/system/wiki.service': 'ExecStart=/bin/sh -f /etc/pages.ini\n',
      'etc/pages.ini': 'a = b\n',
    },
    'not-checked etc/pages.ini:1',
  ],
  'the variables of an unknown service': [
    { ...wiki, 'etc/default/wiki': 'A=b\n' },
    'not-checked etc/default/wiki:1',
  ],
  'a file of an unknown program': [
    { ...wiki, 'app.ini': 'data_dir = /var/lib/pages\n' },
    'not-checked app.ini:1',
  ],
  'a unit that names a folder beside the mount': [
    { ...wiki, 'etc/systemd/system/wiki.service': 'ExecStart=/bin/sh --data=/var/lib/pages\n' },
    'not-checked etc/systemd/system/wiki.service:1',
  ],
  'a unit that names a folder on the mount': [
    { ...wiki, 'etc/systemd/system/wiki.service': 'ExecStart=/bin/sh --data=/srv/shop\n' },
  ],
  'pages beside the mount': [{ ...web, 'nginx.conf': 'root /var/www/html;\n' }, 'not-checked nginx.conf:1'],
  'pages on the mount': [{ ...web, 'nginx.conf': 'root /var/www/html;\nroot /srv/shop/www;\n' }],
  'a LUN of tgt on the backing disk': [
    {
      ...edited(sound.heartbeat, 'haresources', /Filesystem.*backup/, 'tgt'),
      'etc/tgt/targets.conf': 'backing-store /dev/sdz\n',
    },
    'not-checked etc/tgt/targets.conf:1',
  ],

  // Software that no resource starts.
  'stock files': [{ ...nfs, ...stock }],
  'stock files in a report, beside an unknown service': [{ ...wikiReport, ...stock }],
  'a database on the mount': [
    { ...wiki, 'etc/mongod.conf': 'dbPath: /srv/shop/db\n' },
    'not-checked etc/mongod.conf:1',
  ],
  'a database that runs': [
    { ...nfs, ...stock, 'processes.txt': 'redis-server\n' },
    'not-checked etc/redis/redis.conf:1',
  ],
};

const onPort = (port: number): Files =>
  pair((priority) => conf(check(0, 'up', `/usr/bin/nc -z localhost ${port}`), front(priority, tracks('up'))));

const ofProcesses: Record<string, [Files, ...string[]]> = {
  'an iSCSI target': [{ ...onPort(3260), 'processes.txt': 'tgtd\nunbound\n' }, 'not-checked processes.txt:1'],
  'an unknown target beside a proxy': [
    { ...onPort(3260), 'processes.txt': 'haproxy\nunbound\n' },
    'not-checked ash/keepalived.conf:2',
  ],
  'a web server that does not name the port': [
    { ...onPort(5432), 'nginx.conf': 'listen 80;\n' },
    'not-checked ash/keepalived.conf:2',
  ],
  'a proxy of that database': [{ ...onPort(5432), 'processes.txt': 'pgbouncer\n' }],
};

describe('the files of the services in a cluster', function () {
  const { tools, findingsOf, verdictsOf } = auditWithStoredAnswers(this, 'service-files');

  for (const [name, [files, ...expected]] of Object.entries({ ...cases, ...ofProcesses }))
    it(`give ${expected.join(', ') || 'no finding'} for ${name}`, async () => {
      expect(await verdictsOf(files)).to.deep.equal(expected);
    });

  it('leave nothing to be taken on trust about the place of the data', async () => {
    const trustedLines = async (files: Files) =>
      (await findingsOf(files)).filter(
        ({ id, message }) => id === 'taken-on-trust' && message.includes('app'),
      ).length;
    const shown = [withMyCnf(), withShares(...share('/a')), { ...wiki, 'wiki.conf': 'a = b\n' }];
    expect(await Promise.all([mariadb, ...shown].map(trustedLines))).to.deep.equal([1, 0, 0, 0]);
  });

  it('are listed as not used only if no service reads them', async () => {
    const findings = await findingsOf({ ...withMyCnf(), 'etc/samba/smb.conf': '[global]\n' });
    expect(findings.flatMap(({ files }) => files ?? [])).to.deep.equal(['etc/samba/smb.conf']);
  });

  describe('in a twin', () => {
    it('keep MariaDB from flushing, even if only one server has the option', async () => {
      const twin = await plannedTwin(tools, {
        ...below('ash', withMyCnf()),
        ...below('yew', withMyCnf(lazy)),
      });
      const options = twin.file('ash', '90-lab.cnf').split('\n');
      expect(options).to.include.members(['datadir=/srv/shop/db', 'innodb_flush_log_at_trx_commit=2']);
    });

    it('keep PostgreSQL and Samba from flushing', async () => {
      const database = await plannedTwin(tools, { ...pgsql, 'postgresql.conf': 'fsync = off\n' });
      expect(database.commands).to.include('\\nfsync=off\\n');
      const server = await plannedTwin(tools, withShares(...share('/srv/shop'), 'strict sync = no'));
      expect(server.file('ash', 'samba/lab0.conf')).to.include('\nstrict sync=no\n');
    });

    it('are refused if the twin would move the data onto the disk of the cluster', async () => {
      expect(await refusalOf(plannedTwin(tools, withMyCnf('datadir=/db')))).to.include(
        'etc/my.cnf:3: cannot build a twin',
      );
      expect(await refusalOf(plannedTwin(tools, withShares(...share('/a'))))).to.include(
        'smb.conf:2: cannot build a twin',
      );
    });

    it('are named by every pass if lab has not read them', async () => {
      const { stack, settings } = await plannedTwin(tools, withMyCnf('!include /etc/site.cnf'));
      const standIn = stack.twin?.(settings).standIns.find(({ file }) => file === 'etc/my.cnf');
      expect(standIn?.reliances?.map(({ when }) => when)).to.deep.equal([{}]);
    });
  });
});
