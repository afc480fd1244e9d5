Vagrant:
  - says: One internal network, ha-nfs, for everything.
    right: Use a second network for Corosync and replication.
    why: >-
      If the only network between the servers fails, both continue alone, because there is no fencing.
    handling: 'Both editions: one network, because this is the architecture under test.'
  - says: 'virtualbox__intnet: "ha-nfs"'
    right: Use a unique name.
    why: >-
      VirtualBox connects all machines with the same network name, so two clusters from this Vagrantfile would
      share their addresses.
    handling: Vagrantfiles of lab contain the name of the cluster.
  - says: config.vm.box = "bento/centos-7.2"
    right: Give the address of a box.
    why: Vagrant finds that name in HashiCorp's registry, whose closure was announced for the end of 2026.
    handling: >-
      period: the box of CentOS 7.8 from cloud.centos.org. Its packages are now only at vault.centos.org.
      current: Debian.
  - says: config.ssh.insert_key = false
    right: Use true, the default, so that every machine gets its own key.
    why: Anyone who can reach the machines can log in with the public default key.
    handling: Vagrantfiles of lab use true in both editions.
パッケージのインストール:
  - says: yum -y install http://www.elrepo.org/elrepo-release-7.0-2.el7.elrepo.noarch.rpm
    right: Import the key of ELRepo first, and download the package with HTTPS.
    why: >-
      The package adds repositories and keys, but its origin is not verified. The address no longer exists,
      because ELRepo has closed its archive for EL7.
    handling: 'period: as printed. current: the kernel already has the module.'
  - says: nfs-utils is installed on nfs01 and nfs02 alone.
    right: Install it on sv01 and sv02 too, or use a box that has it.
    why: mount -t nfs needs this package on the clients.
    handling: 'period: as printed; it depends on the box. current: nfs-common on the clients.'
  - says: Nothing is said of firewalld and SELinux.
    right: Open 5405/udp, 7791/tcp and the NFS ports, or say that both are disabled.
    why: Both are enabled in CentOS 7 and would block Corosync and DRBD.
    handling: No effect on the plans; it depends on the box. Debian has neither by default.
DRBD:
  - says: losetup /dev/loop0 /var/opt/drbddisk, typed once.
    right: Use a systemd unit that attaches it at every boot, before Pacemaker.
    why: >-
      After a reboot the device is missing, and DRBD cannot start. The article mentions this only much later.
    handling: 'period: as printed. current: a systemd unit; autostart=off restores the original.'
  - says: protocol C; stands directly in the resource.
    right: net { protocol C; }
    why: >-
      DRBD 8.4 has moved the option and accepts the old place only for compatibility (drbd.conf-8.4(5)).
    handling: 'period: as printed. current: in net.'
  - says: systemctl start drbd.service on both, without wfc-timeout.
    right: drbdadm up nfs, or startup { wfc-timeout 60; }.
    why: The script waits for the other server without a limit.
    handling: 'period: as printed. current: drbdadm up.'
  - says: drbdadm primary nfs --force, and then a sync of 1 GiB.
    right: drbdadm new-current-uuid --clear-bitmap nfs/0
    why: >-
      Both files contain only zeroes, so the sync of nine minutes is useless. If --force is used on the wrong
      server later, it overwrites the good copy.
    handling: 'period: as printed. current: no initial sync.'
  - says: The second directory is for "/var/lib/nfsmount --bind".
    right: >-
      It is for the directory where the agent mounts /var/lib/nfs: mount --bind ... /var/lib/nfs.
    why: Some of the text was lost.
    handling: No effect on the plans.
  - says: The sync should be over by now.
    right: Wait for ds:UpToDate/UpToDate in /proc/drbd before promoting the secondary.
    why: >-
      An inconsistent replica reads missing blocks from the other server, and is useless without it.
    handling: 'period: a wait was added. current: both replicas are up to date from the start.'
  - says: The listing of nfs02 shows ns:728889 nr:0.
    right: The listing is from nfs01. On nfs02, which received the data, ns is 0.
    why: ns counts sent data, nr received data.
    handling: No effect on the plans.
  - says: /dev/drbd/by-res/nfs
    right: /dev/drbd/by-res/nfs/0
    why: Since DRBD has volumes, this path is a directory.
    handling: 'period: as printed. current: /dev/drbd0.'
  - says: nfs.res has no fencing and no handlers.
    right: >-
      fencing resource-only (resource-and-stonith with STONITH), fence-peer crm-fence-peer.sh,
      after-resync-target crm-unfence-peer.sh.
    why: >-
      If replication fails first and then the active server, Pacemaker promotes an outdated replica, and
      confirmed writes are lost.
    handling: >-
      Both editions: as printed; drbd.fencing changes it. The check no-acknowledged-write-lost detects the
      consequences.
  - says: nfs.res has no net options besides the protocol.
    right: Set a shared secret (cram-hmac-alg), verify-alg and a policy for split brains.
    why: >-
      Any machine that reaches port 7791 can join the replication, and differences between the replicas stay
      undetected.
    handling: >-
      period: as printed. current: verify-alg, with which the replicas are compared after each run.
  - says: systemctl status drbd.service, after systemctl stop drbd.service.
    right: Add || true in scripts that stop at errors.
    why: The status of a stopped service is 3.
    handling: 'period: corrected. current: not needed.'
Corosync:
  - says: 'rrp_mode: active'
    right: Leave it out, or add a second ring.
    why: The option is only for several rings, and Corosync 3 does not know it.
    handling: 'period: as printed. current: not used.'
  - says: 'transport: udpu, with mcastaddr and bindnetaddr.'
    right: 'Leave out both addresses: with udpu and a node list, they are not used.'
    why: udpu is unicast, so a multicast address is misleading.
    handling: 'period: as printed. current: only mcastport.'
  - says: The nodes of the list have no name.
    right: 'name: nfs01'
    why: >-
      Otherwise Pacemaker uses the host names, and a machine whose host name changes becomes a third node.
    handling: 'period: as printed. current: with names.'
  - says: 'crypto_cipher: none, crypto_hash: none'
    right: 'Use crypto_hash: sha256 and crypto_cipher: aes256, with a key from corosync-keygen.'
    why: A single forged packet can change the membership and move the service.
    handling: 'Both editions: as printed; no other machines are on this network.'
  - says: Starting pacemaker.service is enough.
    right: Also run systemctl enable pacemaker.service.
    why: Otherwise it does not start at the next boot, and the cluster has only one server.
    handling: 'period: as printed. current: enabled; autostart=off restores the original.'
Pacemaker:
  - says: stonith-enabled="false"
    right: Add a fence device for each server, and set stonith-enabled="true".
    why: >-
      A server that counts as lost may still be writing. In addition, a resource that cannot be stopped blocks
      the service.
    handling: >-
      Both editions: as printed; fencing=host changes it. The check never-two-active detects the consequences.
  - says: no-quorum-policy="ignore"
    right: 'Keep the default, stop. With two_node: 1, one server has quorum.'
    why: >-
      two_node makes a server that boots alone wait for the other one. With ignore, two servers that boot
      without a network both start the service.
    handling: 'Both editions: as printed; with fencing=host it is stop.'
  - says: start-failure-is-fatal="false", with migration-threshold="5"
    right: Use the default, true, or a threshold of 1 or 2.
    why: >-
      A failed start is retried five times before the other server takes over, with timeouts of 20 to 240 s.
    handling: 'Both editions: as printed; migrationThreshold changes it.'
  - says: op monitor interval="20s" for drbd, without a role.
    right: >-
      Use two monitors with different intervals: role="Master" interval="10s" and role="Slave" interval="20s".
    why: >-
      Without a role, only the standby is monitored. A lost disk on the active server stays undetected until
      the file system fails.
    handling: 'Both editions: as printed; drbd.monitorInterval changes the interval.'
  - says: start-delay="1m" for drbd, start-delay="20s" for nfsserver.
    right: Use no start-delay.
    why: >-
      Pacemaker finishes a transition only after the delayed monitors. Until then it does not react to further
      failures.
    handling: >-
      Both editions: as printed; drbd.monitorDelay and nfsserver.monitorDelay change it. lab up waits until
      Pacemaker is idle.
  - says: op start timeout="20s" and op monitor timeout="10s" for nfsserver.
    right: Use 40s and 20s, as the agent recommends.
    why: A start that reaches its limit counts as failed and is repeated, while clients wait.
    handling: >-
      period: as printed. current: 90 s and 60 s, because machines without hardware virtualisation are slow;
      nfsserver.startTimeout, nfsserver.stopTimeout and nfsserver.monitorTimeout change them.
  - says: nfsserver has no nfs_ip.
    right: nfs_ip="192.168.33.20"
    why: >-
      Clients hold their locks with 192.168.33.20. They ignore a restart notification from another address and
      do not reclaim their locks.
    handling: 'Both editions: as printed. Reports show which locks were lost.'
  - says: options="rw,no_root_squash" for a whole subnet.
    right: List the clients by name, or squash root.
    why: Any machine with an address in 192.168.33.0/24 has root access to the share.
    handling: 'Both editions: as printed; no other machines are on this network.'
  - says: fsid="root" for /drbd/nfs/nfsroot, which clients mount by that path.
    right: Use a number or UUID, or mount nfsvip:/ with NFSv4.
    why: >-
      root makes the directory the root of NFSv4, so that the path does not exist there. mount silently falls
      back to NFSv3.
    handling: 'period: as printed. current: fsid=root with an explicit vers=3.'
  - says: group add group-nfs fs vip nfsserver exportfs
    right: 'fs nfsserver exportfs vip: the address last.'
    why: >-
      Until the export exists, clients are refused or get "Permission denied", as the article saw in its own
      test.
    handling: 'Both editions: as printed; order=export-before-address changes it.'
  - says: constraint colocation add master drbd-master with group-nfs INFINITY
    right: constraint colocation add group-nfs with master drbd-master INFINITY
    why: >-
      As printed, the master follows the group, even to a server whose replica cannot be promoted; then
      neither runs.
    handling: 'period: as printed. current: as corrected.'
クライアントからマウント:
  - says: soft,timeo=20,retrans=3
    right: Use hard, with the default timeo.
    why: >-
      A write without a response for 8 to 16 s fails with an I/O error, although the service is about to
      return. Applications that ignore the error lose data.
    handling: 'Both editions: as printed; nfs.mountOptions changes it.'
  - says: the mount option intr
    right: Leave it out.
    why: Linux has ignored it since 2.6.25 (nfs(5)).
    handling: 'Both editions: as printed, without effect.'
  - says: rsize=8192,wsize=8192
    right: 'Leave them out: client and server choose the largest size that both support.'
    why: The values are for UDP and reduce throughput over TCP.
    handling: 'Both editions: as printed; nfs.mountOptions changes them.'
障害発生:
  - says: sudo halt -f
    right: 'With systemd 230 and later: halt -f -f.'
    why: >-
      halt -f is right on CentOS 7. Newer releases of systemd shut down cleanly, so Pacemaker moves the
      service instead of failing over.
    handling: 'period: as printed. current: halt -f -f.'
  - says: while sleep 0.1; do date 1>&2; date > /mnt/date.txt; done
    right: Write at fixed times, with fsync, and number and record all writes.
    why: >-
      The loop stops during a hanging write and overwrites its file, so neither missed nor lost writes are
      visible.
    handling: Scenarios write from both clients and read everything back.
  - says: Writes stood still for about 20 seconds.
    right: They hung for 17 seconds according to the timestamps, 01:47:23 to 01:47:40.
    why: Corosync takes 8.8 s, DRBD 10.5 s; the rest is for the resource agents and the client.
    handling: lab measures this time.
  - says: An I/O error, and writing goes on.
    right: The write that failed is lost.
    why: The soft mount gave up the write, and nothing repeats it.
    handling: Scenarios record every failed write.
ノード起動時の monitor で NFS Server が開始してしまう問題:
  - says: sed s/tries=1/tries=0/g on /usr/lib/ocf/resource.d/heartbeat/nfsserver
    right: Copy the agent and use it as ocf:local:nfsserver, or install a fixed package.
    why: The next update of resource-agents restores the old file.
    handling: >-
      period: as printed. current: the agent is patched only if its monitor action starts daemons, which is
      not the case in Debian 12.
  - says: diff -u of the agent and its copy.
    right: Add || true in scripts that stop at errors.
    why: diff returns 1 if the files differ.
    handling: 'period: corrected. current: not needed.'
nfsserver はクローンリソースでも良い?:
  - says: pcs resource cleanup exportfs, after pcs resource delete exportfs.
    right: The two delete commands are enough.
    why: Deleted resources have no history to clean up.
    handling: 'period: as printed. current: the configuration is written once, in its final form.'
  - says: A clone that exports /drbd/nfs, the mount point, on both servers.
    right: 'Use the second form: export a directory inside, as a member of the group.'
    why: >-
      The standby exports the empty mount point. When the service moves, nfsd still uses the file system,
      which cannot be unmounted.
    handling: 'Both editions: available as nfsserver=cloned.'
  - says: >-
      Clients need not mount again although /var/lib/nfs is not replicated; does it depend on TCP, UDP, NFSv3
      or NFSv4?
    right: It depends on locks.
    why: >-
      An NFSv3 mount needs only a valid file handle. /var/lib/nfs matters only for clients with locks, and for
      NFSv4 clients that reclaim their state.
    handling: No effect on the plans.
