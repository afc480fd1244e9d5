// The software that lab recognises beside a cluster manager, but whose configuration it does not check.
import type { Place } from './source.ts';

/** What a client of the software uses. It decides how `lab measure` can test it. */
export type Protocol = 'postgres' | 'mysql' | 'redis' | 'folder' | 'web' | 'other';

export interface Software {
  name: string;
  /**
   * `store` keeps data. `cluster` replicates data or moves a service itself. `stateless` is a proxy, a web
   * server or a network service, which keeps no data that has to move.
   */
  role: 'store' | 'cluster' | 'stateless';
  protocol: Protocol;
  /** Matches the whole name of its processes, tools, units, packages and images. */
  programs: RegExp;
  /** Matches the path of its files, in lower case and with a leading slash. */
  files?: RegExp;
  /** Matches a setting that only its files have. */
  setting?: RegExp;
}

function software(
  name: string,
  role: Software['role'],
  protocol: Protocol,
  programs: string,
  signs: Pick<Software, 'files' | 'setting'> = {},
): Software {
  return { name, role, protocol, programs: new RegExp(`^(?:${programs.replaceAll(' ', '|')})$`), ...signs };
}

/** The first match wins, so software that builds on another comes before it. */
const known: readonly Software[] = [
  software('Patroni', 'cluster', 'postgres', 'patroni(?:ctl)? spilo.*', {
    files: /\/patroni[^/]*\.ya?ml$|\/etc\/patroni\//,
    setting: /^restapi:[^]*^postgresql:|^\s+maximum_lag_on_failover:/m,
  }),
  software('repmgr', 'cluster', 'postgres', 'repmgrd? postgresql-.*repmgr', {
    files: /\/repmgr[^/]*\.conf$/,
  }),
  software('pg_auto_failover', 'cluster', 'postgres', 'pg_autoctl', { files: /\/pg_autoctl\.cfg$/ }),
  software('Pgpool-II', 'cluster', 'postgres', 'pgpool2?', { files: /\/pgpool[^/]*\.conf$/ }),
  software('Galera', 'cluster', 'mysql', 'galera.* garbd clustercheck percona-xtradb-cluster.*', {
    setting: /^\s*wsrep_cluster_address\s*=/m,
  }),
  software('MySQL Group Replication', 'cluster', 'mysql', 'mysqlrouter', {
    setting: /^\s*(?:loose[-_])?group_replication_group_name\s*=/m,
  }),
  software('MHA', 'cluster', 'mysql', 'masterha_\\w+', { setting: /^\s*master_ip_failover_script\s*=/m }),
  software('Redis Sentinel', 'cluster', 'redis', '(?:redis|valkey)-sentinel', {
    files: /sentinel[^/]*\.conf$/,
    setting: /^sentinel monitor /m,
  }),
  software('GlusterFS', 'cluster', 'folder', 'gluster(?:d|fsd?)? glusterfs-server', {
    files: /\/gluster(?:d|fs)\/|\.vol$/,
    setting: /^Volume Name: .*\nType: /m,
  }),
  software('Ceph', 'cluster', 'folder', 'ceph(?:adm|-mon|-osd|-mds)?', { files: /\/ceph\.conf$/ }),
  software('CTDB', 'cluster', 'folder', 'ctdbd?', { files: /\/ctdbd?\.conf$|\/ctdb\/(?:nodes|public_\w+)$/ }),
  software('MooseFS', 'cluster', 'folder', 'mfs(?:master|chunkserver)', { files: /\/mfs\w+\.cfg$/ }),
  software('etcd', 'cluster', 'other', 'etcd(?:ctl|-server)?', {
    files: /\/etcd(?:\.conf)?(?:\.ya?ml)?$/,
    setting: /^(?:ETCD_INITIAL_CLUSTER=|initial-cluster:)/m,
  }),
  software('Consul', 'cluster', 'other', 'consul', { files: /\/consul\.(?:d\/|hcl$|json$)/ }),
  software('ZooKeeper', 'cluster', 'other', 'zookeeper', { files: /\/zoo\.cfg$/ }),
  software('rgmanager', 'cluster', 'other', 'rgmanager', { setting: /<clusternodes>/ }),
  software('Veritas Cluster Server', 'cluster', 'other', 'hastart', { files: /\/(?:llttab|gabtab)$/ }),
  software('UCARP', 'cluster', 'other', 'ucarp', { files: /\/ucarp[/.]/, setting: /^\s*ucarp-vid\s/m }),

  software(
    'PostgreSQL',
    'store',
    'postgres',
    'postgres postgresql(?:-?[\\d.]+)?(?:-server)? postmaster pg?sql pgsqlms pg_\\w+',
    {
      files: /\/(?:postgresql(?:\.auto)?|pg_hba|recovery)\.conf$|\/(?:pg_version|standby\.signal)$/,
      setting: /^\s*(?:primary_conninfo|wal_level|synchronous_standby_names)\s*=/m,
    },
  ),
  software(
    'MySQL or MariaDB',
    'store',
    'mysql',
    '(?:mysql|mariadb)(?:d|-?admin|-?dump|(?:-community)?-server)? mysqld_safe',
    {
      files: /\/ibdata1$/,
      setting: /^\[(?:mysqld|mariadbd?)\]/m,
    },
  ),
  software('Redis', 'store', 'redis', '(?:redis|valkey|keydb)(?:-server|-cli)?', {
    files: /\/(?:redis|valkey|keydb)[^/]*\.conf$|\/etc\/redis\/|\.rdb$/,
    setting: /^(?:replicaof|slaveof|appendonly) /m,
  }),
  software('MongoDB', 'store', 'other', 'mongo(?:d|s|sh|db|dump)? mongodb-(?:org|server)', {
    files: /\/mongo(?:d|db|s)?\.(?:conf|ya?ml)$/,
    setting: /^\s+replSetName:/m,
  }),
  software('Cassandra', 'store', 'other', 'cassandra scylla nodetool', {
    files: /\/(?:cassandra|scylla)\.yaml$/,
  }),
  software('CouchDB', 'store', 'other', 'couchdb', { setting: /^\[couchdb\]/m }),
  software('ClickHouse', 'store', 'other', 'clickhouse(?:-server|-client)?', {
    files: /\/clickhouse-server\//,
  }),
  software('InfluxDB', 'store', 'other', 'influx(?:d|db2?)?', { files: /\/influxdb\.conf$/ }),
  software('Elasticsearch', 'store', 'other', 'elasticsearch', { files: /\/elasticsearch\.yml$/ }),
  software('OpenSearch', 'store', 'other', 'opensearch', { files: /\/opensearch\.yml$/ }),
  software('Oracle Database', 'store', 'other', 'sqlplus lsnrctl tnslsnr', { files: /\.ora$|\/oratab$/ }),
  software('SQL Server', 'store', 'other', 'sqlservr mssql-server sqlcmd', { files: /\/mssql\.conf$/ }),
  software('SQLite', 'store', 'other', 'sqlite3 litestream', { files: /\.sqlite3?$|\/litestream\.yml$/ }),
  software('OpenLDAP', 'store', 'other', 'slapd', { files: /\/slapd\.(?:conf$|d\/)/ }),
  software('RabbitMQ', 'store', 'other', 'rabbitmq(?:ctl|-server)?', { files: /\/rabbitmq\.conf(?:ig)?$/ }),
  software('Kafka', 'store', 'other', 'kafka', { setting: /^(?:broker\.id|log\.dirs)\s*=/m }),
  software('MinIO', 'store', 'web', 'minio', { setting: /^MINIO_VOLUMES=/m }),
  software('Dovecot', 'store', 'other', 'dovecot', { files: /\/dovecot\.conf$/ }),
  software('an FTP server', 'store', 'other', 'vsftpd proftpd pure-ftpd', { files: /ftpd\.conf$/ }),
  software('Samba', 'store', 'folder', 'smbd? samba', { files: /\/smb\.conf$/ }),
  software('NFS-Ganesha', 'store', 'folder', 'nfs-ganesha ganesha\\.nfsd', {
    files: /\/ganesha[^/]*\.conf$/,
  }),
  software('an NFS server', 'store', 'folder', 'nfsd nfsserver nfs-(?:kernel-)?server'),
  software(
    'an iSCSI target',
    'store',
    'other',
    'tgtd? iscsitarget ietd iscsi-scstd iscsi_(?:np|trx|ttx) targetcli',
  ),

  software('HAProxy', 'stateless', 'web', 'haproxy', { files: /\/haproxy[^/]*\.(?:cfg|conf)$/ }),
  software('nginx', 'stateless', 'web', 'nginx openresty tengine', {
    files: /\/nginx[^/]*\.conf$|\/nginx\/(?:sites-\w+|conf\.d)\//,
  }),
  software('Apache', 'stateless', 'web', 'apache2? httpd', {
    files: /\/(?:apache2|httpd)\.conf$|\/(?:apache2|httpd)\/(?:sites-\w+|conf\.d)\//,
  }),
  software('Envoy', 'stateless', 'web', 'envoy', { files: /\/envoy\.ya?ml$/ }),
  software('Traefik', 'stateless', 'web', 'traefik', { files: /\/traefik\.(?:ya?ml|toml)$/ }),
  software('Caddy', 'stateless', 'web', 'caddy', { files: /\/caddyfile$/ }),
  software('Varnish', 'stateless', 'web', 'varnishd?', { files: /\.vcl$/ }),
  software('Squid', 'stateless', 'web', 'squid3?', { files: /\/squid\.conf$/ }),
  software('Pound', 'stateless', 'web', 'pound', { files: /\/pound\.cfg$/ }),
  software('lighttpd', 'stateless', 'web', 'lighttpd', { files: /\/lighttpd\.conf$/ }),
  software('PgBouncer', 'stateless', 'postgres', 'pgbouncer', { files: /\/pgbouncer\.ini$/ }),
  software('ProxySQL', 'stateless', 'mysql', 'proxysql', { files: /\/proxysql\.cnf$/ }),
  software('MaxScale', 'stateless', 'mysql', 'maxscale', { files: /\/maxscale\.cnf$/ }),
  software(
    'a DNS server',
    'stateless',
    'other',
    'named bind9 unbound dnsdist dnsmasq coredns pdns[-_]recursor pihole-ftl',
    {
      files: /\/(?:named|unbound|dnsdist|dnsmasq)\.conf$/,
    },
  ),
];

/** Returns the software to which a process, a tool, a unit, a package or an image belongs. */
export function softwareOfProgram(word: string): Software | undefined {
  const name = word.toLowerCase().replace(/^.*\/|(?:[@:].*|\.service)$/g, '');
  return known.find(({ programs }) => programs.test(name));
}

/** @param path in lower case, with a leading slash */
export function softwareOfFile(path: string, text: string): Software | undefined {
  return known.find(({ files, setting }) => files?.test(path) === true || setting?.test(text) === true);
}

/** Returns true if this is the name of software that keeps data, and leaves the failover to others. */
export const isStore = (name: string): boolean =>
  known.some((each) => each.name === name && each.role === 'store');

/** The programs of the system, the network and monitoring, which keep no data of clients. */
const systemPrograms = new RegExp(
  `^(?:${`sshd? crond? chronyd? ntpd? r?syslog(?:d|-ng)? logrotate sysctl modprobe security pam selinux audit cloud ucf systemd.* sysconfig default dpkg apt rpm dhcp dhclient
  udev modules-load depmod dracut.* tmpfiles sysusers sudoers profile ld\\.so.* init dbus-1 grub yum.* dnf zypp apparmor lvm
  networkmanager network(?:ing)? netplan firewalld iptables nftables ufw fail2ban letsencrypt certbot acme.* dehydrated ssl pki
  keepalived conntrackd ha\\.d heartbeat corosync pacemaker pcsd ldirectord ipvsadm pen openvpn strongswan ipsec wireguard
  wg-quick stunnel4? radvd bird6? frr bgpd snmpd? monit zabbix.* nagios.* nrpe collectd telegraf filebeat .*[-_]exporter
  postfix exim4? php[\\d.]*(?:-fpm)? memcached kube-apiserver`
    .split(/\s+/)
    .join('|')})(?:@.*|\\.service|\\.conf|\\.d)?$`,
  'i',
);

/** Returns true for a program that is known to keep no data that has to move. */
export const isHarmless = (program: string): boolean =>
  softwareOfProgram(program)?.role === 'stateless' || systemPrograms.test(program);

/** Matches the daemons and timers that copy changed files to another host. rsyncd only receives them. */
export const copyingDaemon = /^(?:lsyncd|syncthing|unison|csync2|sersync2?|mirrord|osync)(?![a-z])/i;

/** The ports of SMB, SQL Server, Oracle, NFS, iSCSI, MySQL, PostgreSQL, Redis and MongoDB. */
export const dataPort = /(?<![\w.-])(?:445|1433|1521|2049|3260|3306|5432|6379|27017)(?![\w.])/g;

const targets: Record<Protocol, string> = {
  postgres: 'postgres://<user>@<host>/<database>',
  mysql: 'mysql://<user>@<host>/<database>',
  redis: "--client 'redis-cli -e -h <host> incr drill'",
  folder: '<a folder that a client has mounted>',
  web: 'http://<host>/',
  other: "--client '<a command that uses the service>'",
};

/** Returns the commands that measure a failover of this software, e.g. `lab measure http://<host>/`. */
export function measureCommands(protocols: readonly Protocol[]): string[] {
  const specific = protocols.filter((each) => each !== 'other');
  return [...new Set(specific.length > 0 ? specific : (['other'] as const))].map(
    (protocol) => `lab measure ${targets[protocol]}`,
  );
}

/** It holds only names and places, because the files may have secrets. */
export interface Sighting extends Pick<Software, 'name' | 'protocol'> {
  /**
   * `copier` copies data elsewhere. `storage` makes disks available in a way that lab does not follow.
   * With `unknown`, `name` says what a line does, e.g. `names /srv/wiki`.
   */
  role: Software['role'] | 'copier' | 'storage' | 'unknown';
  /** True if the whole file belongs to the software; false if a line names it. */
  isFile: boolean;
  /** For the file of a proxy, the ports of databases and file servers that it names. */
  ports?: string[];
  at: Place;
}
