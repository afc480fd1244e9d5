Motivation:
  - says: Fibre channel configurations can support as many as 127 nodes.
    right: >-
      An arbitrated loop has up to 126 nodes and a switch; a switched fabric has 24-bit addresses.
    why: The figure applies only to the loop, one of three topologies that the article lists.
    handling: No effect on the plans.
  - says: >-
      Like a FC SAN, an iSCSI SAN should be a separate physical network devoted entirely to storage.
    right: >-
      This is right, but the article does not do it: bond0 carries iSCSI, NFS, heartbeat and the default
      gateway.
    why: Other traffic delays disk operations and heartbeats.
    handling: 'Both editions: one network, because this is the architecture under test.'
Goal:
  - says: A high-available server environment.
    right: >-
      Only the NFS export is highly available; the iSCSI target and MySQL fail with their server.
    why: >-
      haresources contains only the address, /data and the NFS server. The LUNs are in /home/iSCSI of one
      server.
    handling: >-
      period: as printed. current: the target moves with the service, with its LUNs on the replicated device;
      iscsi.ha=off restores the original.
Requirements:
  - says: 2 Server-Systems used for HA-Cluster (iSCSI & openQRM)
    right: openQRM is not available for any maintained release of Debian.
    why: >-
      The article ends before the installation, and the packages that it announces no longer exist.
    handling: 'Both editions: the preparations (MySQL, bonding, target and initiator), but not openQRM.'
Installing the HA-CLUSTER (MASTER/SLAVE):
  - says: /dev/sda7 – 150 MB and /dev/dm-0 – 260 GB are "unmounted (logical, ext3)".
    right: Use /dev/sda8 of type 8e for LVM, and create the file system on /dev/drbd0.
    why: >-
      dm-0 is not a logical partition, and no later step creates its file system. The meta-data of DRBD is not
      a file system either.
    handling: 'period: corrected. current: mkfs.ext4 on /dev/drbd0.'
  - says: /dev/md-0, eight times, for the volume that is /dev/dm-0 elsewhere.
    right: Use /dev/vol/data, or whatever the volume is called.
    why: >-
      md is software RAID, dm is device-mapper. The numbers of dm devices depend on the order of activation
      and can change after a boot.
    handling: 'period: corrected. current: /dev/vol/data.'
  - says: I’ve created one Volume-Group and one Logical-Volume; the commands end with vgcreate.
    right: lvcreate -L 260G -n data vol
    why: The command that creates the volume is missing.
    handling: 'period: corrected. current: lvcreate, with free space for snapshots as in the article.'
  - says: >-
      Make sure /dev/sda7 as well as /dev/dm-0 are identical in size, with sizes given in MB and GB.
    right: 'Use the same number of extents on both servers: lvcreate -l.'
    why: >-
      DRBD uses the size of the smaller disk, which can cut off the end of a file system made on the larger
      one.
    handling: 'period: as printed. current: both volumes have the same number of extents.'
  - says: >-
      Give both servers static addresses; the cards are bonded, and get others, only after DRBD and heartbeat
      are set up.
    right: Set up bonding first.
    why: drbd.conf, ha.cf and haresources use addresses and cards that a later section changes.
    handling: 'period: as printed. current: bonding comes first.'
Synchronize System Time:
  - says: Install ntp and ntpdate; running date on both shows that both have the same time.
    right: Run ntpq -p on both servers and look for a peer marked "*".
    why: date shows only seconds.
    handling: >-
      period: as printed. current: chrony, with sv01 as time server, and a wait until all clocks agree.
High-Available NFS-Server:
  - says: We want to export the directory /; this means that / will be accessible by all systems.
    right: /data/export
    why: >-
      The line for /etc/exports has /data/export/. Exporting / would give everybody access to the whole server.
    handling: 'Both editions: /data/export.'
  - says: Later we will create /data/exports.
    right: /data/export
    why: /etc/exports and mkdir use /data/export.
    handling: 'Both editions: /data/export.'
  - says: update-rc.d -f nfs-kernel-server remove; update-rc.d -f nfs-common remove
    right: >-
      update-rc.d -f nfs-kernel-server remove, then update-rc.d nfs-kernel-server stop 20 0 1 2 3 4 5 6 .
    why: >-
      Without any links, the next package upgrade installs the start links again. The running daemons are not
      stopped either.
    handling: 'period: as printed. current: systemctl disable and stop.'
  - says: nfs-common is taken out of the boot, and haresources starts nfs-kernel-server alone.
    right: Add nfs-common to haresources, before nfs-kernel-server.
    why: nfs-common starts statd, without which NFSv3 locks fail.
    handling: 'period: as printed. current: the resource script also starts and stops statd.'
  - says: /data/export/ 192.168.178.0/255.255.255.0(rw,no_root_squash,no_all_squash,sync)
    right: /data/export 192.168.178.0/255.255.255.0(rw,no_root_squash,sync,no_subtree_check,fsid=1)
    why: >-
      Without fsid, file handles contain the device number. If it differs between the servers, they become
      invalid after a failover. no_all_squash is the default.
    handling: 'period: as printed. current: as corrected.'
Install DRBD:
  - says: apt-get install kernel-headers-`uname -r` drbd0.7-module-source drbd0.7-utils
    right: Install linux-headers-`uname -r` and build-essential.
    why: >-
      Debian 4.0 calls the package linux-headers. The compiler is installed only in a later section.
    handling: 'period: corrected. current: the kernel already has the module.'
  - says: on SLAVE { ... address 192.168.2.1:7788; }, the address of MASTER.
    right: address 192.168.2.2:7788;
    why: Both nodes would have the same address, so MASTER would connect to itself.
    handling: 'period: corrected. current: the addresses of bond0.'
  - says: address 192.168.2.1, a network that no card of /etc/network/interfaces has.
    right: Give 192.168.2.1 to the card that the article calls LAN-IF.
    why: DRBD cannot connect from an address that no card has.
    handling: 'period: corrected in /etc/network/interfaces. current: DRBD uses bond0.'
  - says: startup { degr-wfc-timeout 120; } alone.
    right: Set wfc-timeout too.
    why: >-
      degr-wfc-timeout applies only if the node was already alone before it went down. Otherwise wfc-timeout
      applies, which is unlimited by default: if only one server survives a power cut, it waits for ever at
      boot.
    handling: 'period: as printed. current: wfc-timeout 60.'
  - says: 'meta-disk /dev/sda7[0]; # 128MB partition for DRBD'
    right: Use 150 MB. An indexed external meta-disk takes exactly 128 MiB (134,217,728 bytes).
    why: A partition of 128 decimal megabytes is 5 % too small.
    handling: >-
      period: as printed, with a partition of 150 MB. current: external meta-data without an index.
  - says: >-
      If you use /dev/hda instead of /dev/sda, please put /dev/hda8 instead of /dev/md-0 into /etc/drbd.conf.
    right: The name of the volume does not depend on the disk.
    why: The sentence comes from an older article without LVM.
    handling: No effect on the plans.
  - says: incon-degr-cmd "halt -f";
    right: 'DRBD 8.4: handlers { pri-on-incon-degr "..."; }'
    why: >-
      This is right for DRBD 0.7; the option has moved. With systemd, a single halt -f shuts down cleanly
      instead of halting at once.
    handling: 'period: as printed. current: pri-on-incon-degr "halt -f -f", which can hang in its sync; recommended=on adds -n.'
Configure DRBD:
  - says: connect all starts the initial sync.
    right: do-what-I-say primary starts the sync.
    why: '"up all" has already connected the servers, as the listing shows.'
    handling: 'period: as printed, harmless. current: not needed.'
  - says: The initial sync is going to take a few hours, so please be patient.
    right: >-
      It takes more than seven hours for 260 GB at 10 MB/s. DRBD 8.3 and later can skip it: new-current-uuid
      --clear-bitmap.
    why: >-
      The devices are still empty, so there is nothing to copy. The listing is from an older article with a
      disk of 24 GB.
    handling: 'period: as printed; DRBD 0.7 cannot skip it. current: no initial sync.'
  - says: >-
      All data that has changed is mirrored back from SLAVE to MASTER, so that data is always consistent.
    right: During a resync the target is inconsistent and must not be the only copy.
    why: Blocks are copied in disk order, not in the order in which they were written.
    handling: No effect on the plans. Scenarios wait for the resync.
  - says: The listing of the finished sync begins with "SVN Revision".
    right: 'Its first line is "version: 0.7.10 (api:77/proto:74)".'
    why: The line was lost.
    handling: No effect on the plans.
  - says: If MASTER goes down SLAVE can use the NFS details of SLAVE.
    right: >-
      SLAVE can use those of MASTER. Restart notifications (sm-notify) must come from the service address.
    why: >-
      The sentence says the opposite of what the section does. Clients ignore a notification from any other
      address.
    handling: 'period: as printed. current: outgoing-addr in /etc/nfs.conf.d.'
  - says: mv /var/lib/nfs/ /data/ and rm -fr /var/lib/nfs/, with the NFS server running.
    right: Stop nfs-kernel-server and nfs-common on both servers first.
    why: statd and mountd have files open there, and rpc_pipefs may be mounted below.
    handling: 'period: as printed. current: all NFS daemons are stopped first.'
  - says: umount /data on MASTER; the device stays Primary.
    right: umount /data, then drbdadm secondary all.
    why: If heartbeat starts on SLAVE first, it cannot promote the device there.
    handling: 'period: as printed. current: drbdadm secondary r0.'
Install And Configure heartbeat:
  - says: heartbeat provides NFS via the IP address 192.168.0.174.
    right: Use an address of 192.168.178.0/24, e.g. 192.168.178.174.
    why: >-
      The address comes from an older article. Neither the exports nor the servers use that network.
    handling: 'period: corrected. current: 192.168.33.20.'
  - says: /etc/heartbeat/ha.cf, /etc/heartbeat/haresources, /etc/heartbeat/authkeys
    right: /etc/ha.d/ha.cf, /etc/ha.d/haresources, /etc/ha.d/authkeys
    why: heartbeat reads /etc/ha.d. Only the Debian packages link /etc/heartbeat to it.
    handling: 'period: as printed. current: /etc/ha.d.'
  - says: '#deadtime 30 # USE THIS!!!, and below it deadtime 10.'
    right: Use one value, longer than the longest gap between heartbeats on a busy server.
    why: >-
      The comment contradicts the setting. If deadtime is too short, a busy server is declared dead; if it is
      too long, clients wait.
    handling: 'Both editions: 10; deadtime changes it.'
  - says: ha.cf has no auto_failback, no warntime and no initdead.
    right: Set auto_failback, warntime to half of deadtime, and initdead to at least twice deadtime.
    why: >-
      Without auto_failback heartbeat uses the deprecated value legacy. Without initdead, the first server to
      boot declares the other one dead while the bond is still starting.
    handling: 'period: as printed. current: auto_failback on, warntime half of deadtime, initdead 30.'
  - says: bcast eth0
    right: Use bcast bond0 and a second path.
    why: >-
      eth0 becomes part of bond0 and loses its address. Three cards on one switch are still a single path.
    handling: 'period: corrected. current: bond0, the only network.'
  - says: IPaddr::192.168.xxx.xxx/24/eth0
    right: IPaddr::192.168.178.174/24/bond0
    why: The address was made unreadable, and eth0 is part of bond0.
    handling: 'period: corrected. current: bond0.'
  - says: haresources begins with server1; ha.cf says MASTER SLAVE.
    right: Use MASTER, the output of uname -n.
    why: The name comes from an older article. No server starts the resources of an unknown node.
    handling: 'period: corrected. current: nfs01.'
  - says: haresources has no iscsi-target.
    right: Add iscsi-target after nfs-kernel-server, and put the LUNs below /data.
    why: The iSCSI target is the purpose of the cluster.
    handling: 'period: as printed; iscsi.ha=on adds it. current: it is included; iscsi.ha=off removes it.'
  - says: 'haresources starts IPaddr first: the address is up before anything serves behind it.'
    right: drbddisk, Filesystem, the servers, and the address last.
    why: Until the target runs, logins are refused, and clients retry only every 3 s.
    handling: 'Both editions: as printed, because this order is what is measured.'
  - says: No STONITH.
    right: Configure stonith_host with a device that can switch off the other server.
    why: >-
      A server that is declared dead may still be running. Without fencing, both servers can offer the same
      LUN from different replicas.
    handling: 'Both editions: as printed. The check never-two-active detects the consequences.'
  - says: I use md5 as it is the most secure one.
    right: sha1 is the strongest of crc, md5 and sha1.
    why: Collisions of MD5 were published in 2004.
    handling: 'period: as printed. current: sha1.'
  - says: 3 md5 somerandomstring
    right: 'Use a random key: dd if=/dev/urandom bs=16 count=1 | md5sum.'
    why: The key in the article is public.
    handling: 'period: as printed. current: a random key for each cluster.'
  - says: Write authkeys, then chmod 600.
    right: Set umask 077 before writing.
    why: Until the chmod, every local user can read the key.
    handling: 'period: as printed. current: the file is created with mode 600.'
First Tests:
  - says: The test is that ifconfig shows the virtual address.
    right: Halt MASTER while a client writes to its LUN, and count the confirmed writes.
    why: The address alone tests neither NFS, nor iSCSI, nor a failover.
    handling: The scenario hard-halt does this.
Install further needed packages:
  - says: make gcc build-essential, after DRBD was built.
    right: Install them before DRBD.
    why: The section "Install DRBD" already needs the compiler.
    handling: 'period: as printed. current: nothing is compiled.'
Prepare mySQL:
  - says: "The password of root has to be blank: UPDATE user SET Password=PASSWORD('')."
    right: Create a separate user with a password for openQRM, or authenticate over the socket.
    why: Every local user has full access to all databases.
    handling: >-
      period: as printed. current: only the system user root can log in as root, over the socket.
  - says: READ COMMITED
    right: READ COMMITTED
    why: This is a typing error; the command in the article is right.
    handling: No effect on the plans.
  - says: SET GLOBAL TRANSACTION ISOLATION LEVEL READ COMMITTED;
    right: Set transaction-isolation = READ-COMMITTED below [mysqld] in an option file.
    why: >-
      SET GLOBAL is lost when the server stops, and does not affect open connections. The reboot in the
      section on bonding undoes it.
    handling: 'period: as printed. current: an option file.'
  - says: ln -s /var/run/mysql/mysqld.sock /var/lib/mysql/mysql.sock
    right: /var/run/mysqld/mysqld.sock
    why: The directory is called mysqld on Debian.
    handling: 'period: corrected. current: not needed without openQRM.'
  - says: The network is disabled by default in Debian; then cat my.cnf.
    right: Set bind-address = 127.0.0.1. TCP then works only on loopback.
    why: The article shows no result; the listing contains only the command and "#!?".
    handling: 'period: as printed. current: bind-address is explicit and checked.'
  - says: MySQL is installed on the cluster, with its data in /var/lib/mysql.
    right: Keep its data below /data, and add mysql to haresources.
    why: Each server has its own database. After a failover, openQRM would find an empty one.
    handling: 'Both editions: as printed, on both servers and outside the cluster.'
Setup NIC-Bonding:
  - says: Edit /etc/modutils/aliases.
    right: Use a file in /etc/modprobe.d.
    why: /etc/modutils is for Linux 2.4. Only the second file, which has other options, is used.
    handling: 'period: as printed. current: ip link, with all options in one place.'
  - says: >-
      options bonding mode=0 miimon=100 in one file, with downdelay=200 updelay=200 in the other.
    right: Use one line.
    why: The two files contradict each other.
    handling: 'period: as printed. current: mode balance-rr, miimon 100, updelay 200, downdelay 200.'
  - says: mode=0, and no word of the switch.
    right: Group the ports on the switch (EtherChannel), or use mode 1 or 6.
    why: >-
      balance-rr sends one MAC address from three ports. Without grouping, the switch relearns the port with
      every frame and returns broadcasts through the other cards.
    handling: 'Both editions: mode 0, on a switch without grouping; bond.mode changes it.'
  - says: For higher performance on the iSCSI target we will use network bonding.
    right: Use several sessions with dm-multipath.
    why: >-
      balance-rr distributes one TCP connection over all cards. TCP treats the reordered packets as lost and
      slows down (bonding.rst). A client with one card gains nothing.
    handling: No effect on the plans; emulated cards do not show throughput.
  - says: iface eth0 is defined twice, and is a slave of bond0 besides.
    right: Define no addresses for eth0, eth1 and eth2, and use another card for the LAN.
    why: An interface has only one definition, and a card in a bond has no address.
    handling: 'period: corrected; the LAN card is eth3. current: eth1 to eth3 have no definition.'
  - says: bond0 has address 192.168.178.1 and gateway 192.168.178.1.
    right: Use address 192.168.178.2, as in the first definition of eth0.
    why: A machine cannot be its own gateway, and the address is that of the router.
    handling: 'period: corrected. current: there is no gateway.'
  - says: The LAN card has address 192.168.1.1 and gateway 192.168.1.1.
    right: Use address 192.168.2.1 and no gateway.
    why: >-
      Again the machine is its own gateway, with a second default route. No card has the network of DRBD.
    handling: 'period: corrected. current: there is only one network.'
  - says: Only lo and bond0 are "auto".
    right: Add auto eth3.
    why: Otherwise the LAN card stays down after a reboot.
    handling: 'period: corrected. current: ifupdown starts bond0.'
  - says: hwaddress ether 00:03:B3:48:50:2C, in a file for both servers.
    right: 'Leave it out: a bond uses the address of its first card.'
    why: If the file is copied to SLAVE, both servers have the same MAC address.
    handling: 'period: corrected; SLAVE has its own address. current: the address of the first card.'
  - says: reboot -n
    right: reboot
    why: -n skips syncing the disks (reboot(8) of sysvinit), so recent writes can be lost.
    handling: 'period: corrected. current: ifup instead of a reboot.'
ISCSI-Target:
  - says: ln -s /usr/src/linux-headers-2.6.18-4-686/ /usr/src/linux
    right: /usr/src/linux-headers-`uname -r`/
    why: >-
      The article has the version of the author's kernel. A module for another kernel does not load.
    handling: 'period: corrected. current: tgt, which needs no module.'
  - says: iscsitarget-0.4.15, built by hand from SourceForge.
    right: Use tgt or LIO.
    why: >-
      No maintained release of Debian has the iSCSI Enterprise Target. A module that was built by hand is
      missing after every kernel upgrade.
    handling: 'period: as printed. current: tgt.'
  - says: 'LUNs of 40 GB: dd if=/dev/zero of=/home/iSCSI/LUN0 bs=1024 count=40000'
    right: count=40000000, or bs=1M count=40000.
    why: 40000 blocks of 1024 bytes are only 40 MB.
    handling: 'period: as printed. current: iscsi.lunSize sets the size.'
  - says: /home/iSCSI/LUN0 is made, LUN1 and LUN2 are exported.
    right: Run mkdir /home/iSCSI, and dd for each of the three files.
    why: The directory and the other two files do not exist.
    handling: 'period: corrected. current: three files.'
  - says: You can expand them later with the seek option of dd.
    right: Add conv=notrunc or count=0, and restart the target.
    why: >-
      dd truncates the file at the seek position, so a number that is too small destroys data. Clients see the
      new size only after a new login.
    handling: No effect on the plans.
  - says: The LUNs are in /home/iSCSI.
    right: Put them below /data, on the replicated device.
    why: There is only one copy, on one server, and its partition has only 5000 MB.
    handling: 'period: as printed. current: /data/iscsi; iscsi.ha=off restores the original.'
  - says: Lun 0 Path=/home/iSCSI/LUN0,Type=fileio
    right: This is right. With IOMode=wb, a failover can lose confirmed writes.
    why: >-
      fileio writes through the page cache unless IOMode=wb is set (ietd.conf(5)). With a write cache,
      confirmed writes may exist only in the memory of the failed server.
    handling: >-
      period: as printed; iscsi.writeCache=on adds IOMode=wb. current: the write cache is off;
      iscsi.writeCache changes it.
  - says: Target iqn.2001-04.com.example:storage.disk2.sys1.xyz
    right: Use a name below your own domain.
    why: >-
      The article uses the example of the manual page, but names must be unique (RFC 3720, 3.2.6).
    handling: 'Both editions: as printed.'
  - says: A minimal config without authentication.
    right: Set IncomingUser and initiators.allow.
    why: Any machine that reaches port 3260 can write to all disks.
    handling: 'Both editions: as printed; no other machines are on this network.'
  - says: Three LUNs on one target, for several machines.
    right: Use one target for each machine, or a cluster file system.
    why: Every client sees all LUNs. If two clients mount the same one, they destroy it.
    handling: 'Both editions: as printed. In current each client mounts its own LUN.'
  - says: The target is configured and never started.
    right: /etc/init.d/iscsi-target start
    why: make install does not start the target.
    handling: 'period: corrected. current: heartbeat starts it.'
ISCSI-Initiator:
  - says: apt-get install openiscsi
    right: apt-get install open-iscsi
    why: The name of the package has a hyphen.
    handling: 'period: corrected. current: open-iscsi.'
  - says: -p xxxxxx
    right: Use the service address if the target moves.
    why: >-
      The address was made unreadable. A client that uses the address of one server does not follow the
      service.
    handling: >-
      period: corrected, with the address of MASTER. current: the service address, or that of nfs01 with
      iscsi.ha=off.
  - says: iscsiadm -l, once.
    right: Set node.startup = automatic, and _netdev in fstab.
    why: Otherwise the disk is missing after a reboot of the client.
    handling: 'Both editions: as printed; fstab has noauto,_netdev.'
  - says: Nothing of timeouts.
    right: Set node.session.timeo.replacement_timeout to more than the longest failover.
    why: >-
      After this time, 120 s by default, operations fail. The file system then becomes read-only and does not
      recover when the target returns.
    handling: >-
      Both editions: the defaults of open-iscsi; iscsi.replacementTimeout and other settings change them.
  - says: fdisk -l | grep sd*
    right: fdisk -l | grep 'sd'
    why: The shell may expand sd*, and for grep it means "s, then any number of d".
    handling: 'period: as printed. current: /dev/disk/by-path.'
  - says: Here /dev/sda is the iscsi-target, with 751.6 GB.
    right: Look for a disk of 40,960,000 bytes.
    why: >-
      The listing is from another target. On these servers /dev/sda is the system disk, which mkfs would
      overwrite.
    handling: 'period: as printed. current: the disk is identified by its path.'
