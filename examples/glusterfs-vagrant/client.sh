#!/bin/sh
# Mounts a volume at /mnt/shared, now and at each boot.
# Usage: client.sh VOLUME SERVER1 SERVER2 SERVER3
set -eu

if ! command -v mount.glusterfs >/dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y glusterfs-client
fi

if mountpoint -q /mnt/shared; then umount /mnt/shared; fi
mkdir -p /mnt/shared
sed -i '\| /mnt/shared |d' /etc/fstab
echo "$2:/$1 /mnt/shared glusterfs _netdev,backup-volfile-servers=$3:$4 0 0" >>/etc/fstab
systemctl daemon-reload
mount /mnt/shared
chown vagrant: /mnt/shared
