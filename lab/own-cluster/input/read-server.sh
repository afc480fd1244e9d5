#!/bin/sh
# Runs on a server of the user, in /, and only reads. Prints each file as NUL, kind, space, path, NUL and content.
begin() { printf '\0%s %s\0' "$1" "$2"; }

# Debian installs an example under the real name.
is_example() {
  sum=$(md5sum <"$1") && dpkg-query -W -f '${Conffiles}\n' corosync 2>/dev/null | grep -qF "/$1 ${sum%% *}"
}

for folder in etc/ha.d etc/corosync etc/drbd.d var/lib/pacemaker var/lib/pacemaker/cib; do
  if [ -d "$folder" ] && ! [ -x "$folder" ]; then begin refused "$folder"; fi
done

for file in etc/ha.d/ha.cf etc/ha.d/haresources etc/corosync/corosync.conf var/lib/pacemaker/cib/cib.xml \
  etc/drbd.conf etc/drbd.d/*.res etc/drbd.d/*.conf etc/exports etc/exports.d/*.exports etc/nfs.conf etc/nfs.conf.d/*.conf \
  etc/sysconfig/nfs etc/tgt/targets.conf etc/tgt/conf.d/*.conf etc/hosts; do
  if ! [ -f "$file" ]; then
    continue
  elif ! [ -r "$file" ]; then
    begin refused "$file"
  elif [ "$file" != etc/corosync/corosync.conf ] || ! is_example "$file"; then
    begin file "$file"
    cat "$file" || exit
  fi
done

if [ -L var/lib/nfs ]; then
  begin link var/lib/nfs
  readlink var/lib/nfs
fi

begin file etc/hostname
uname -n

begin file packages.txt
{
  grep '^version' proc/drbd
  grep '^PRETTY_NAME' etc/os-release
  { dpkg -l | grep '^ii' || rpm -qa; } | grep -E 'pacemaker|corosync|heartbeat|drbd|resource-agents|nfs-'
} 2>/dev/null

begin end ''
