import type { Requirement } from '../lab/machines/host/requirements.ts';

/** @param packages the package of Debian for each program, or for each path */
function needs(packages: Record<string, string>): Requirement[] {
  return Object.entries(packages).map(([name, debian]) => ({
    kind: name.startsWith('/') ? 'file' : 'program',
    name,
    why: 'is used by the tests',
    who: 'everyone',
    packages: { debian, fedora: null, homebrew: null },
  }));
}

/** Without it, the tests use `sh -n`. */
export const shellcheckNeeds = needs({ shellcheck: 'shellcheck' });

/** For test:vagrant and test:virtualbox. */
export const vagrantNeeds = needs({
  vagrant: 'vagrant',
  '/usr/share/vagrant-plugins/plugins.d/vagrant-libvirt.json': 'vagrant-libvirt',
  virsh: 'libvirt-clients',
  '/etc/libvirt/qemu.conf': 'libvirt-daemon-system',
  dnsmasq: 'dnsmasq-base',
  iptables: 'iptables',
  ip: 'iproute2',
  pgrep: 'procps',
  bsdtar: 'libarchive-tools',
  curl: 'curl',
  gcc: 'gcc',
  'qemu-system-x86_64': 'qemu-system-x86',
  'qemu-img': 'qemu-utils',
  'nfs-cat': 'libnfs-utils',
  sfdisk: 'fdisk',
  'mkfs.vfat': 'dosfstools',
});

/** For the Vagrant projects in examples/. */
export const exampleNeeds = needs({
  'ansible-playbook': 'ansible-core',
  rsync: 'rsync',
  'redis-server': 'redis-server',
});

/** For test:keepalived. */
export const keepalivedNeeds = needs({ keepalived: 'keepalived', ip: 'iproute2', unshare: 'util-linux' });

/** For test:drills. Only PostgreSQL and Redis are used by tests that are not long. */
const namespaceNeeds = { ip: 'iproute2', unshare: 'util-linux' };
export const postgresNeeds = needs({ ...namespaceNeeds, pg_ctlcluster: 'postgresql' });
export const pgbouncerNeeds = [...postgresNeeds, ...needs({ pgbouncer: 'pgbouncer' })];
export const patroniNeeds = [
  ...postgresNeeds,
  ...needs({
    patroni: 'patroni',
    etcd: 'etcd-server',
    '/usr/lib/python3/dist-packages/etcd/client.py': 'python3-etcd',
  }),
];
export const mariadbNeeds = needs({
  ...namespaceNeeds,
  mariadbd: 'mariadb-server',
  mariadb: 'mariadb-client',
});
export const redisNeeds = needs({
  ...namespaceNeeds,
  'redis-sentinel': 'redis-sentinel',
  'redis-server': 'redis-server',
});
export const tlsNeeds = needs({ dnsmasq: 'dnsmasq-base', openssl: 'openssl' });
export const webNeeds = [...tlsNeeds, ...needs({ ...namespaceNeeds, nginx: 'nginx-light', curl: 'curl' })];

/** For test:pages. Without a font, Chromium lays out no text. */
export const browserNeeds = needs({
  chromium: 'chromium',
  '/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf': 'fonts-dejavu-core',
});

/** For test:agents. */
export const agentNeeds = needs(namespaceNeeds);

/** For test:real-cluster. */
export const sshNeeds = needs({ ssh: 'openssh-client' });

/** For test:network. */
export const networkNeeds = needs({
  ...namespaceNeeds,
  nft: 'nftables',
  tcpdump: 'tcpdump',
  ping: 'iputils-ping',
  arping: 'iputils-arping',
  nc: 'netcat-openbsd',
});
