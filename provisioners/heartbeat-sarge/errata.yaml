1 Mein Setup:
  - says: >-
      Each server has one address on one network; heartbeat, replication, clients and name service share it.
    right: Give heartbeat a second path, e.g. a crossover cable or a serial line.
    why: >-
      If the only network fails, each server declares the other dead and takes over: a split brain, although no
      machine has failed.
    handling: >-
      Both editions: one network, because this is the architecture under test. heartbeat.media=eth+serial adds a
      serial line.
2 Basis-Installation von server1 und server2:
  - says: >-
      Partition 7 needs "etwas mehr als 128 MB"; the comments in drbd.conf call it a "128MB partition".
    right: Use 150 MB. An indexed external meta-disk takes exactly 128 MiB (134,217,728 bytes).
    why: A partition of 128 decimal megabytes is 5 % too small.
    handling: >-
      period: as printed, with a partition of 150 MB. current: external meta-data without an index, as
      drbd.conf-8.4(5) recommends.
  - says: >-
      Partitions 7 and 8 are "ext3", "unmounted"; no later step makes a file system, yet section 7 mounts one.
    right: >-
      Create the file system once the device is Primary: mkfs -t ext3 /dev/drbd0.
    why: >-
      It works only because the installer formats partition 8 and the meta-data is external. Internal meta-data
      would overwrite the end of that file system.
    handling: 'period: as printed. current: mkfs.ext4 on /dev/drbd0.'
  - says: The second comment line of both fstab listings is "#" followed by blanks.
    right: '# <file system> <mount point>   <type>  <options>       <dump>  <pass>'
    why: The words in angle brackets were lost as HTML tags.
    handling: No effect on the plans.
  - says: https://www.howtoforge.com/perfect_setup_debian_sarge_p3)
    right: https://www.howtoforge.com/perfect_setup_debian_sarge_p3
    why: The closing bracket of the sentence became part of the link.
    handling: No effect on the plans.
3 Synchronisation der System-Zeit:
  - says: >-
      Installing ntp and ntpdate and comparing two runs of date by eye shows that both servers have the same
      time.
    right: Run ntpq -p on both servers and look for a peer marked "*".
    why: >-
      ntp needs minutes and a reachable server to synchronise, and date shows only seconds.
    handling: >-
      period: as printed. current: chrony, with sv01 as time server, and a wait until all clocks agree.
4 Installation des NFS Servers:
  - says: update-rc.d -f nfs-kernel-server remove; update-rc.d -f nfs-common remove
    right: >-
      update-rc.d -f nfs-kernel-server remove, then update-rc.d nfs-kernel-server stop 20 0 1 2 3 4 5 6 .
    why: >-
      Without any links, the next package upgrade installs the start links again, and NFS starts at boot. The
      daemons that apt-get started also keep running.
    handling: 'period: as printed. current: systemctl disable and stop.'
  - says: nfs-common is taken out of the boot, and haresources starts nfs-kernel-server alone.
    right: Add nfs-common to haresources, before nfs-kernel-server.
    why: nfs-common starts statd, without which NFSv3 locks fail.
    handling: 'period: as printed. current: the resource script also starts and stops statd.'
  - says: /data/export/ 192.168.0.0/255.255.255.0(rw,no_root_squash,no_all_squash,sync)
    right: Add a fixed fsid, e.g. fsid=1.
    why: >-
      Otherwise file handles contain the device number. If it differs between the servers, clients get "Stale NFS
      file handle" after a failover.
    handling: 'period: as printed. current: fsid=1.'
  - says: 'The same line: a slash behind the path, and no_all_squash.'
    right: /data/export 192.168.0.0/255.255.255.0(rw,no_root_squash,sync,no_subtree_check)
    why: >-
      no_all_squash is the default and the slash is ignored. Without no_subtree_check, renaming an open file
      breaks access to it.
    handling: 'period: as printed. current: as corrected, with fsid.'
  - says: no_root_squash for a whole subnet.
    right: List the clients by name, or squash root.
    why: Any machine with an address in 192.168.0.0/24 has root access to the share.
    handling: 'Both editions: as printed; no other machines are on this network.'
  - says: Later we create /data/exports on partition 8.
    right: /data/export
    why: The rest of the article uses /data/export.
    handling: 'Both editions: /data/export.'
5 Installation von DRBD:
  - says: apt-get install kernel-headers-2.6.8-2-386 drbd0.7-module-source drbd0.7-utils
    right: Install kernel-headers-$(uname -r) and build-essential.
    why: >-
      The module must match the running kernel, and a base system has no compiler. It must be built again after
      every kernel upgrade.
    handling: 'period: as printed. current: the kernel already has the module.'
  - says: startup { degr-wfc-timeout 120; } alone.
    right: Set wfc-timeout too.
    why: >-
      degr-wfc-timeout applies only if the node was already alone before it went down. Otherwise wfc-timeout
      applies, which is unlimited by default: if only one server survives a power cut, it waits for ever at boot.
    handling: 'period: as printed. current: wfc-timeout 60.'
  - says: rate 10M;
    right: 'Use about a third of the bandwidth: 3M on a 100 Mbit/s network.'
    why: >-
      The unit is bytes. 10 MB/s fill a 100 Mbit/s network, so that heartbeats are delayed.
    handling: 'Both editions: 10 MiB/s; drbd.resyncRate changes it.'
  - says: net { } is empty.
    right: Set a shared secret (cram-hmac-alg) and a policy for split brains.
    why: Any machine that reaches port 7788 can join the replication.
    handling: >-
      Both editions: as printed. No other machines are on this network, and a split brain should stay visible.
  - says: incon-degr-cmd "halt -f";
    right: 'DRBD 8.4: handlers { pri-on-incon-degr "..."; }'
    why: >-
      This is right for DRBD 0.7; the option has moved. With systemd, a single halt -f shuts down cleanly instead
      of halting at once.
    handling: 'period: as printed. current: pri-on-incon-degr "halt -f -f", which can hang in its sync; recommended=on adds -n.'
6 Konfiguration von DRBD:
  - says: drbdadm — –do-what-I-say primary all
    right: drbdadm -- --do-what-I-say primary all
    why: The hyphens were converted to dashes, which drbdadm does not accept.
    handling: 'period: corrected. current: new-current-uuid --clear-bitmap.'
  - says: drbdadm — connect all
    right: drbdadm -- connect all
    why: The hyphens were converted to a dash.
    handling: 'period: corrected. current: not needed.'
  - says: connect all starts the initial sync.
    right: do-what-I-say primary starts the sync.
    why: '"up all" has already connected the servers, as the listing shows.'
    handling: 'period: as printed, harmless. current: not needed.'
  - says: The initial sync takes hours; have patience.
    right: >-
      DRBD 8.3 and later can skip it: drbdadm new-current-uuid --clear-bitmap.
    why: The devices are still empty, so there is nothing to copy.
    handling: 'period: as printed; DRBD 0.7 cannot skip it. current: no initial sync.'
  - says: Changes are mirrored back to server1, so that the data is always consistent.
    right: During a resync the target is inconsistent and must not be the only copy.
    why: >-
      Blocks are copied in disk order, not in the order in which they were written.
    handling: No effect on the plans. Scenarios wait for the resync.
  - says: The listing of the finished sync begins with "SVN Revision".
    right: 'Its first line is "version: 0.7.10 (api:77/proto:74)".'
    why: The line was lost.
    handling: No effect on the plans.
  - says: 'The same listing: ns:37139 and dr:49035.'
    right: ns should be about 25,300,000, the 24,733 MB that were sent, in KB.
    why: >-
      The listing before it already shows 13,441,632, so this one is from another day.
    handling: No effect on the plans.
7 Eine weitere NFS Konfiguration:
  - says: >-
      mv /var/lib/nfs/ /data/ and rm -fr /var/lib/nfs/, right after apt-get has started the NFS server.
    right: Stop nfs-kernel-server and nfs-common on both servers first.
    why: >-
      The daemons have files open there and would keep using the deleted ones. rpc_pipefs may also be mounted
      below.
    handling: 'period: as printed. current: all NFS daemons are stopped first.'
  - says: With /var/lib/nfs on the replicated device, server2 can use the lock state of server1.
    right: >-
      Restart notifications (sm-notify) must also come from the service address: statd -n 192.168.0.174, or
      outgoing-addr.
    why: >-
      Clients hold their locks with 192.168.0.174. They ignore a notification from another address and do not
      reclaim their locks.
    handling: 'period: as printed. current: outgoing-addr in /etc/nfs.conf.d.'
  - says: umount /data on server1; the device stays Primary.
    right: umount /data, then drbdadm secondary all.
    why: If heartbeat starts on server2 first, it cannot promote the device there.
    handling: 'period: as printed. current: drbdadm secondary r0.'
8 Installation und Konfiguration von heartbeat:
  - says: /etc/heartbeat/ha.cf, /etc/heartbeat/haresources, /etc/heartbeat/authkeys
    right: /etc/ha.d/ha.cf, /etc/ha.d/haresources, /etc/ha.d/authkeys
    why: heartbeat reads /etc/ha.d. Only the Debian packages link /etc/heartbeat to it.
    handling: 'period: as printed. current: /etc/ha.d.'
  - says: '#deadtime 30 # USE THIS!!!, and below it deadtime 10.'
    right: Use one value, longer than the longest gap between heartbeats on a busy server.
    why: >-
      The comment contradicts the setting. If deadtime is too short, a busy server is declared dead; if it is too
      long, clients wait.
    handling: 'Both editions: 10; deadtime changes it.'
  - says: ha.cf has no auto_failback.
    right: auto_failback on (or off).
    why: >-
      Without it heartbeat uses the deprecated value legacy, which refuses standby requests. This default is why
      the service returns to server1 in section 9, and every failback is a second outage.
    handling: 'period: as printed. current: auto_failback on; autoFailback changes it.'
  - says: ha.cf has no warntime and no initdead.
    right: Set warntime to half of deadtime, and initdead to at least twice deadtime.
    why: >-
      Warnings help to find the right deadtime. If initdead is too short, the first server to boot declares the
      other one dead.
    handling: 'period: as printed. current: warntime is half of deadtime, initdead is 30.'
  - says: bcast eth0
    right: bcast eth0 eth1, or an additional serial line.
    why: 'heartbeat has only one path: see section 1.'
    handling: 'Both editions: as printed; heartbeat.media=eth+serial adds a serial line.'
  - says: No STONITH.
    right: Configure stonith_host with a device that can switch off the other server.
    why: >-
      A server that is declared dead may still be running. Without fencing, both servers can write to their
      replicas.
    handling: 'Both editions: as printed. The check never-two-active detects the consequences.'
  - says: >-
      haresources starts IPaddr first: the address is up before the export is.
    right: drbddisk, Filesystem, the NFS server, and the address last.
    why: >-
      Until the NFS server runs, the new server refuses connections. Soft mounts then report errors, and hard
      mounts retry at growing intervals.
    handling: 'Both editions: as printed, because this order is what is measured.'
  - says: nfs-kernel-server, Debian’s init script, is the resource that is started and stopped.
    right: Use a script that also stops statd and reports its status as heartbeat expects.
    why: >-
      statd keeps /data/nfs open, so that umount fails. heartbeat then reboots the machine ("Resource STOP
      failure. Reboot required!").
    handling: 'period: as printed. current: our own script with the same name.'
  - says: md5 is the most secure of the three authentication methods.
    right: sha1 is the strongest of crc, md5 and sha1.
    why: crc authenticates nothing, and collisions of MD5 were published in 2004.
    handling: 'period: as printed. current: sha1.'
  - says: 3 md5 somerandomstring
    right: 'Use a random key: dd if=/dev/urandom bs=16 count=1 | md5sum.'
    why: The key in the article is public.
    handling: 'period: as printed. current: a random key for each cluster.'
  - says: Write authkeys, then chmod 600.
    right: Set umask 077 before writing.
    why: Until the chmod, every local user can read the key.
    handling: 'period: as printed. current: the file is created with mode 600.'
  - says: /etc/init.d/drbd start, at the end.
    right: Make sure that DRBD starts at boot, before heartbeat.
    why: DRBD has been running since section 6. Only the order at the next boot matters.
    handling: 'period: as printed. current: both are enabled, and heartbeat starts after DRBD.'
9 Erste Tests:
  - says: Stopping heartbeat on server1 simulates its failure.
    right: 'Halt the server: halt -f, or pull the plug.'
    why: >-
      When heartbeat is stopped, it hands over its resources properly. This tests neither failure detection nor
      data loss.
    handling: 'Both editions: as printed. The scenario hard-halt simulates a real failure.'
  - says: touch on the server and ls on the other show that data is replicated.
    right: Write from a client, with fsync, and count the confirmed writes.
    why: An empty file created on the server tests neither NFS nor writes during a failure.
    handling: Scenarios write from both clients and read everything back.
10 Konfiguration des NFS Clients:
  - says: mount 192.168.0.174:/data/export /data, and "rw" in fstab.
    right: Set hard,proto=tcp, and in fstab also _netdev and bg or noauto.
    why: >-
      The defaults depend on the release; at that time it was UDP. A client that boots while the service is down
      hangs at the mount.
    handling: 'period: as printed. current: hard,proto=tcp, and noauto,_netdev in fstab.'
  - says: >-
      Forward and reverse DNS of the client must agree, or you cannot mount; if you have no DNS you must
      change that.
    right: A line for the client in /etc/hosts of both servers is enough.
    why: >-
      The error message contains "localhost" for 192.168.0.100, so some /etc/hosts or DNS zone has the wrong name.
    handling: 'period: as printed. current: /etc/hosts on every node.'
  - says: The client should not notice at all that a server has failed; the data is always available.
    right: No data is lost, but clients hang during failure detection, takeover and their own retry interval.
    why: With these settings, detection alone takes 10 to 12 seconds.
    handling: lab measures this time.
