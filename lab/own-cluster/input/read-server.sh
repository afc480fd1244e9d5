#!/bin/sh
# Runs on a server of the user, in /, and only reads. Prints each file as NUL, kind, space, path, NUL and content.
begin() { printf '\0%s %s\0' "$1" "$2"; }

# Packages install these files, whether they are used or not.
is_example() {
  case $1 in
  */corosync.conf) sum=$(md5sum <"$1") && dpkg-query -W -f '${Conffiles}\n' corosync 2>/dev/null | grep -qF "/$1 ${sum%% *}" ;;
  */sbd) ! systemctl -q is-enabled sbd 2>/dev/null ;;
  *) false ;;
  esac
}

for folder in etc/ha.d etc/corosync etc/drbd.d var/lib/pacemaker var/lib/pacemaker/cib; do
  if [ -d "$folder" ] && ! [ -x "$folder" ]; then begin refused "$folder"; fi
done

for file in etc/ha.d/ha.cf etc/ha.d/haresources etc/corosync/corosync.conf var/lib/pacemaker/cib/cib.xml \
  etc/drbd.conf etc/drbd.d/*.res etc/drbd.d/*.conf etc/exports etc/exports.d/*.exports etc/nfs.conf etc/nfs.conf.d/*.conf \
  etc/sysconfig/nfs etc/tgt/targets.conf etc/tgt/conf.d/*.conf etc/hosts etc/sysconfig/sbd etc/default/sbd \
  etc/keepalived/keepalived.conf etc/keepalived/*.sh etc/systemd/system/nfs-server.service.d/*.conf; do
  if ! [ -f "$file" ]; then
    continue
  elif ! [ -r "$file" ]; then
    begin refused "$file"
  elif ! is_example "$file"; then
    begin file "$file"
    cat "$file" || exit
  fi
done

if [ -L var/lib/nfs ]; then
  begin link var/lib/nfs
  readlink var/lib/nfs
fi

# The timeouts of SBD are on its disk.
disk=$(sed -n 's/^SBD_DEVICE="*\([^";]*\).*/\1/p' etc/sysconfig/sbd etc/default/sbd 2>/dev/null | head -n 1)
if [ -b "$disk" ]; then
  begin file sbd.txt
  PATH=$PATH:/usr/sbin sbd -d "$disk" dump 2>&1
fi

begin file etc/hostname
uname -n

begin file packages.txt
{
  grep '^version' proc/drbd
  grep '^PRETTY_NAME' etc/os-release
  { dpkg -l | grep '^ii' || rpm -qa; } | grep -E 'pacemaker|corosync|heartbeat|drbd|resource-agents|nfs-|keepalived'
} 2>/dev/null

begin end ''
