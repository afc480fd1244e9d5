#!/bin/sh
# NFS on a disk that both servers reach, with LVM and without DRBD. Run it once, on one server.
# lvm.conf needs system_id_source = "uname", and the volume group must not be activated at boot.
pcs stonith create power-nfs1 fence_ipmilan ip=203.0.113.11 username=fence password_script=/root/ipmi-password pcmk_host_list=nfs1
pcs stonith create power-nfs2 fence_ipmilan ip=203.0.113.12 username=fence password_script=/root/ipmi-password pcmk_host_list=nfs2
# If the servers lose each other, the standby waits, so that the active server wins. Each crash takes this much longer.
pcs property set priority-fencing-delay=5s
# The service stays where it is when a server returns, so that clients wait only once.
pcs resource defaults update resource-stickiness=100

# Only the server whose name is on the volume group may activate it.
pcs resource create volumes ocf:heartbeat:LVM-activate vgname=shared vg_access_mode=system_id --group nfs
pcs resource create files ocf:heartbeat:Filesystem device=/dev/shared/nfs directory=/srv/nfs fstype=xfs meta priority=1 --group nfs
# The state of NFS moves with the data, and both servers report one scope, so that clients keep their locks.
pcs resource create server ocf:heartbeat:nfsserver nfs_shared_infodir=/srv/nfs/state nfs_server_scope=nfs --group nfs
pcs resource create share ocf:heartbeat:exportfs directory=/srv/nfs/share fsid=1 clientspec=192.0.2.0/24 \
    options=rw,sync,no_root_squash --group nfs
# The address comes last, so that no client finds the server without its export.
pcs resource create address ocf:heartbeat:IPaddr2 ip=192.0.2.100 cidr_netmask=24 --group nfs
