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

copy() {
  if ! [ -f "$1" ]; then
    return
  elif ! [ -r "$1" ]; then
    begin refused "$1"
  elif ! is_example "$1"; then
    begin file "$1"
    cat "$1" || exit
  fi
}

# Copies a file of keepalived, and those that it includes. $2 is the depth, which ends a loop.
copy_included() {
  copy "$1"
  [ -f "$1" ] && [ "$2" -lt 5 ] || return 0
  sed -n 's/^[[:space:]]*include[rmwba]\{0,1\}[[:space:]]\{1,\}"\{0,1\}\([^"[:space:]]*\).*/\1/p' "$1" | while read -r pattern; do
    case $pattern in /*) pattern=.$pattern ;; *) pattern=${1%/*}/$pattern ;; esac
    for included in $pattern; do copy_included "$included" $(($2 + 1)); done
  done
}

for folder in etc/ha.d etc/corosync etc/drbd.d etc/keepalived var/lib/linstor.d var/lib/pacemaker var/lib/pacemaker/cib; do
  if [ -d "$folder" ] && ! [ -x "$folder" ]; then begin refused "$folder"; fi
done

for file in etc/ha.d/ha.cf etc/ha.d/haresources etc/corosync/corosync.conf var/lib/pacemaker/cib/cib.xml \
  etc/drbd.conf etc/drbd.d/*.res etc/drbd.d/*.conf etc/exports etc/exports.d/*.exports etc/nfs.conf etc/nfs.conf.d/*.conf \
  etc/sysconfig/nfs etc/tgt/targets.conf etc/tgt/conf.d/*.conf etc/hosts etc/sysconfig/sbd etc/default/sbd \
  var/lib/linstor.d/*.res var/lib/linstor.d/*.conf etc/keepalived/*.sh etc/systemd/system/nfs-server.service.d/*.conf; do
  copy "$file"
done
copy_included etc/keepalived/keepalived.conf 0
if [ -f etc/keepalived/keepalived.conf ]; then copy etc/fstab; fi

# Its target becomes the text of a file, because Windows lets few users make links.
if [ -L var/lib/nfs ]; then
  begin file var/lib/nfs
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
