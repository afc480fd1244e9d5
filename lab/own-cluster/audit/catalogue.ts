export interface Entry {
  finds: string;
  /** The scenario that shows the consequence in a twin. */
  scenario?: string;
  /** Where the behaviour is documented, or the program that lab runs to detect it. */
  source?: string;
}

const entries = {
  'no-fencing': {
    finds: 'fencing is off or is skipped, or a server has no device that can switch it off',
    scenario: 'split-brain',
    source: 'Pacemaker Explained, "Fencing"; ha.cf(5)',
  },
  'fence-delay-eats-timeout': {
    finds: 'a fencing delay uses up the whole fencing timeout',
    scenario: 'hard-halt',
    source: 'ClusterLabs/pacemaker, pull request 3082',
  },
  'fence-race': {
    finds: 'two servers can fence each other, because neither has a head start longer than the device needs',
    scenario: 'fencing-race',
    source: 'pacemaker-fenced(7), pcmk_delay_base',
  },
  'packaged-bug': {
    finds: 'the cluster meets a bug in a packaged agent or unit, which a twin may correct or lack',
    source: 'runs of twins with agents=packaged; ClusterLabs/resource-agents, pull requests 1924 and 2086',
  },
  'loopback-name': {
    finds: 'a name that Corosync uses resolves to the loopback network, which a twin corrects',
    source: 'corosync.conf(5), ringX_addr; hosts(5)',
  },
  'forced-promotion': {
    finds: 'a keepalived script promotes DRBD by force',
    scenario: 'stale-standby',
    source: 'drbdadm(8), primary --force',
  },
  'stop-keeps-disk': {
    finds: 'keepalived can stop without demoting DRBD',
    scenario: 'planned-switchover',
    source: 'keepalived.conf(5), shutdown_script; keepalived, vrrp_daemon.c',
  },
  'never-demoted': {
    finds: 'keepalived moves the address away from a running server, but no script demotes DRBD there',
    source: 'keepalived.conf(5), notify_backup and notify_fault',
  },
  'drops-clients': {
    finds: 'keepalived drops the packets to its own address, because of vrrp_strict or no_accept',
    source: 'keepalived.conf(5), no_accept; keepalived, vrrp.c',
  },
  'script-not-run': {
    finds:
      'keepalived ignores a script for lack of a user, or runs a command without the shell that it needs',
    source: 'keepalived.conf(5), script_user; keepalived, notify.c',
  },
  'wrong-unicast-address': {
    finds: 'keepalived sends from the address of a peer, or a server sends only to itself',
    source: 'keepalived.conf(5), unicast_src_ip',
  },
  'watchdog-without-sbd': {
    finds: 'Pacemaker relies on a watchdog, but SBD is missing or Pacemaker does not wait long enough for it',
    source: 'Pacemaker Explained, stonith-watchdog-timeout',
  },
  'sbd-without-majority': {
    finds: 'SBD on two servers, with neither a disk nor a quorum device',
    scenario: 'hard-halt',
    source: 'sbd(8)',
  },
  'watchdog-before-vote': {
    finds: 'the SBD watchdog can fire before the quorum device has voted',
    source: 'ClusterLabs/sbd, pull request 76',
  },
  'sbd-needs-disk': {
    finds:
      "the quorum device's sync_timeout exceeds the watchdog timeout, so SBD cannot fall back on quorum if its disk is lost",
    source: 'ClusterLabs/sbd, sbd-cluster.c',
  },
  'unknown-node': {
    finds: "a server's name differs between the files, or from its host name",
    source: 'ha.cf(5), node; drbd.conf(5), on',
  },
  'ignored-file': {
    finds:
      'an unused file: haresources in a Pacemaker cluster, or a DRBD file that drbd.conf does not include',
    source: 'ha.cf(5), crm; drbd.conf(5), include',
  },
  votes: {
    finds: 'the votes do not match the nodes, or the survivor of a two-node cluster has no quorum',
    scenario: 'hard-halt',
    source: 'votequorum(5)',
  },
  'ignores-quorum': {
    finds: 'no-quorum-policy=ignore is set, although two_node or a third vote makes that setting unnecessary',
    scenario: 'degraded-boot',
    source: 'Pacemaker Explained, no-quorum-policy; votequorum(5), two_node',
  },
  'one-link': {
    finds: 'the servers exchange heartbeats over only one link',
    scenario: 'cluster-link-cut',
    source: 'corosync.conf(5), ringX_addr; ha.cf(5), bcast',
  },
  'clients-unwatched': {
    finds: 'a server keeps the service when its link to the clients fails',
    scenario: 'service-cable-cut',
    source: 'the agents ping and ethmonitor; ha.cf(5), ping',
  },
  'two-primaries': {
    finds:
      'DRBD allows two primaries under a non-cluster file system, or Pacemaker promotes two although DRBD allows one',
    source: 'drbd.conf(5), allow-two-primaries',
  },
  'async-export': {
    finds: 'NFS acknowledges writes before they reach the disk',
    scenario: 'power-cut',
    source: 'exports(5), async',
  },
  'async-replication': {
    finds: 'DRBD, PostgreSQL or Redis acknowledges writes before its peer has stored them',
    source: 'drbd.conf(5), protocol; ocf_heartbeat_pgsql(7), rep_mode',
  },
  'copied-later': {
    finds: 'the data is on local disks, and a program such as lsyncd or rsync copies it later',
    source: 'lsyncd(1); rsync(1)',
  },
  'no-flushes': {
    finds: 'DRBD does not flush the cache of its disk',
    source: 'drbd.conf(5), disk-flushes',
  },
  'not-replicated': {
    finds: 'data bypasses DRBD or is outside the cluster-managed mounts, or DRBD runs on one server only',
    source: 'drbd.conf(5), disk; Pacemaker Explained, clone-max',
  },
  'wrong-device': {
    finds: 'a mount or LUN uses a volume group or DRBD device that the cluster does not activate for it',
    source: 'the agents Filesystem, LVM-activate and ocf:linbit:drbd',
  },
  'stale-takeover': {
    finds: 'DRBD has neither a fencing policy nor quorum',
    scenario: 'stale-standby',
    source: 'drbd.conf(5), fencing',
  },
  'handler-never-called': {
    finds: 'DRBD has a fence-peer handler, but no fencing policy',
    scenario: 'stale-standby',
    source: 'drbd.conf(5), fencing',
  },
  'policy-without-handler': {
    finds: 'DRBD has a fencing policy, but no fence-peer handler',
    scenario: 'hard-halt',
    source: 'drbd.conf(5), fencing',
  },
  'handler-of-other-version': {
    finds: 'a handler script for DRBD 8.4 is used with DRBD 9, or the reverse',
    source: 'crm-fence-peer.sh and crm-fence-peer.9.sh of drbd-utils',
  },
  'handler-hangs': {
    finds: 'the handler pri-on-incon-degr hangs, because it syncs the disks before it stops the server',
    source: 'halt(8), --no-sync',
  },
  'never-unfenced': {
    finds: 'crm-fence-peer.sh without crm-unfence-peer.sh',
    source: 'drbd.conf(5), unfence-peer',
  },
  'racy-unfencing': {
    finds: 'crm-unfence-peer.sh runs as after-resync-target, not as unfence-peer',
    source: 'Linux, commit 26a96110abf7',
  },
  'quorum-of-two': {
    finds: 'DRBD needs a majority, and has only two replicas',
    source: 'drbd.conf(5) of DRBD 9, quorum',
  },
  'discards-writes': {
    finds: 'DRBD resolves a split brain automatically, and discards the writes to one side',
    scenario: 'split-brain',
    source: 'drbd.conf(5), after-sb-0pri',
  },
  'boots-alone': {
    finds: 'DRBD stops waiting for its peer at boot, and heartbeat promotes a replica that may be old',
    scenario: 'degraded-boot',
    source: 'drbd.conf(5), wfc-timeout',
  },
  'needs-drbd-9': {
    finds: 'an option that the in-kernel DRBD 8.4 does not support',
    source: 'drbdadm of 8.4 and 9',
  },
  'never-promoted': { finds: 'nothing makes DRBD primary', source: "the DRBD User's Guide, on Pacemaker" },
  'without-notify': {
    finds: 'the DRBD clone lacks notify=true',
    scenario: 'hard-halt',
    source: 'the agent ocf:linbit:drbd',
  },
  'runs-twice': {
    finds: 'an address or a non-cluster file system is cloned',
    source: 'the agents IPaddr2 and Filesystem',
  },
  'not-tied-to-data': {
    finds: 'a resource can start before its storage, or on another server',
    scenario: 'hard-halt',
    source: 'crm_simulate(8)',
  },
  'address-elsewhere': {
    finds: 'an address can run on a different server from its service',
    source: 'crm_simulate(8)',
  },
  'no-takeover': {
    finds: 'a resource never starts, or does not move when its server or its health check fails',
    scenario: 'power-cut',
    source: 'crm_simulate(8); keepalived, vrrp.c',
  },
  'storage-follows-service': {
    finds: 'a colocation makes DRBD follow the service, instead of the other way round',
    scenario: 'planned-switchover',
    source: 'crm_simulate(8)',
  },
  'fails-back': {
    finds: 'the service moves back automatically when a server returns',
    scenario: 'hard-halt',
    source: 'crm_simulate(8); ha.cf(5), auto_failback',
  },
  'not-restarted': { finds: 'a service that fails stays down', source: 'crm_simulate(8)' },
  unwatched: {
    finds: 'nothing monitors a service, or the promoted role of DRBD',
    source: 'Pacemaker Explained, "Monitoring Promotable Clone Resources"',
  },
  'client-list': {
    finds: 'an exportfs resource has several clients in its clientspec',
    source: 'ocf_heartbeat_exportfs(7), clientspec',
  },
  'waits-for-lease': {
    finds: 'an export waits for the NFSv4 lease when it stops',
    scenario: 'planned-switchover',
    source: 'the agent exportfs',
  },
  'state-stays-behind': {
    finds: 'the NFS state is on a local disk',
    scenario: 'hard-halt',
    source: 'nfsdcld(8); the agent nfsserver',
  },
  'server-scope': {
    finds: 'the servers have different NFS server scopes, so NFSv4.1 clients lose their locks at a failover',
    scenario: 'hard-halt',
    source: 'RFC 8881, section 2.10.4',
  },
  'address-before-export': {
    finds: 'clients can reach the server before the export is active',
    scenario: 'planned-switchover',
    source: 'the agents exportfs and portblock',
  },
  'address-before-lun': {
    finds: 'iSCSI clients can reach the target while it lacks its LUN',
    scenario: 'planned-switchover',
    source: 'the agents iSCSILogicalUnit and portblock',
  },
  'unknown-option': {
    finds: 'an option name that looks like a typo',
    source: 'the metadata of the agents and daemons, and their manuals',
  },
  rejected: {
    finds: 'an error that crm_verify, Corosync, keepalived or a resource agent reports',
    source: 'crm_verify(8); corosync(8); keepalived(8), --config-test',
  },
  'servers-differ': { finds: 'a line, file or secret that differs between the servers' },
  'not-checked': { finds: 'an important part is missing, empty or unreadable; the exit code is 2' },
  placeholder: { finds: 'a value that was never filled in; the exit code is 2' },
  'not-read': { finds: 'files and commands that lab did not use' },
  'unused-accept': { finds: 'an entry of accept in lab.yaml that matches no finding' },
  'taken-on-trust': { finds: 'something that the result depends on, and that the files cannot show' },
  'stand-in': { finds: 'a part of the cluster that the twin replaces' },
  'no-twin': { finds: 'something prevents lab from building a twin' },
} satisfies Record<string, Entry>;

export type FindingId = keyof typeof entries;

/** Every kind of finding. `lab explain <id>`, SARIF and the reference show them. */
export const catalogue: Readonly<Record<FindingId, Entry>> = entries;

export function isFindingId(text: string): text is FindingId {
  return Object.hasOwn(catalogue, text);
}
