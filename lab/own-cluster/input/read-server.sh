#!/bin/sh
# Runs on a server of the user, in /, and only reads. Prints each file as NUL, kind, space, path, NUL and content.
# For the files of a service, the kind is that service. Those that may not be read are left out.
service=
begin() {
  if [ -n "$service" ] && [ "$1" = refused ]; then return; fi
  printf '\0%s %s\0' "${service:-$1}" "$2"
}

# Packages install these files, whether they are used or not.
is_example() {
  case $1 in
  */corosync.conf) sum=$(md5sum <"$1") && dpkg-query -W -f '${Conffiles}\n' corosync 2>/dev/null | grep -qF "/$1 ${sum%% *}" ;;
  */sbd) ! systemctl -q is-enabled sbd 2>/dev/null ;;
  *) false ;;
  esac
}

# Reports each folder on the way to a pattern that may not be entered, or may not be listed for a wildcard.
check_folders() {
  case $1 in */*) check_folders "${1%/*}" ;; *) return ;; esac
  for folder in ${1%/*}; do
    case ${1##*/} in *[*?[]*) [ -r "$folder" ] ;; esac && [ -x "$folder" ] && continue
    if [ -d "$folder" ]; then begin refused "$folder"; fi
  done
}

copy() {
  if ! [ -f "$1" ]; then
    if [ -L "$1" ] && LC_ALL=C stat -L "$1" 2>&1 | grep -q 'Permission denied'; then begin refused "$1"; fi
  elif ! [ -r "$1" ]; then
    begin refused "$1"
  elif ! is_example "$1"; then
    begin file "$1"
    cat "$1" || exit
  fi
}

keepalived_includes() { sed -n 's/^[[:space:]]*include[rmwba]\{0,1\}[[:space:]]\{1,\}"\{0,1\}\([^"[:space:]]*\).*/\1/p'; }
drbd_includes() { sed 's/#.*//' | tr '\n' ' ' | tr ';}' '\n' | sed -nE 's/^[[:space:]]*include[[:space:]]*("([^"]*)"|([^[:space:]]+)).*/\2\3/p'; }

# Programs, keys and data are no scripts. One that may not be read is left out, and the audit reports it as missing.
is_script() {
  [ -f "$1" ] && [ -r "$1" ] || return
  case $1 in
  */../*) return 1 ;;
  *.sh) ;;
  *) [ "$(head -c 2 "$1" | tr -d '\0')" = '#!' ] || return ;;
  esac
  [ "$(head -c 1048576 "$1" | tr -d '\0' | wc -c)" -eq "$(wc -c <"$1")" ]
}

paths_in() { grep -oE '[A-Za-z0-9_./+-]+'; }
# The scripts of the system, such as /usr/sbin/service, are left out.
called_scripts() {
  sed 's/[#!].*//' | grep -E '(^|[[:space:]{])(notify[a-z_]*|(startup_|shutdown_)?script)[[:space:]]' | paths_in |
    grep '^/' | sed -E '/\.sh$/!{ /^\/(usr\/)?s?bin\/|^\/etc\/init\.d\//d; }'
}
helper_scripts() { sed -E 's/(^|[[:space:]])#.*//' | paths_in | grep -E '\.sh$|^/(etc/keepalived|usr/local/s?bin)/'; }

# Copies the scripts that the file $1 of keepalived calls, and the scripts that these name in turn.
copy_scripts() (
  set -f
  unset IFS
  seen=' '
  # shellcheck disable=SC2046 # The paths contain no spaces.
  set -- $(called_scripts <"$1")
  while [ $# -gt 0 ]; do
    script=$1
    shift
    case $seen in *" $script "*) continue ;; esac
    seen="$seen$script "
    is_script ".$script" || continue
    copy ".$script"
    for helper in $(helper_scripts <".$script"); do
      # The path may begin with a variable, so also look beside the script.
      set -- "$@" "${script%/*}/${helper##*/}"
      case $helper in /*) set -- "$@" "$helper" ;; esac
    done
  done
)

# Copies the files that match the pattern $1, and the includes that the function $2 finds in them. $3 is the depth, which ends a loop.
copy_all() (
  set +f
  IFS=
  check_folders "$1"
  for file in $1; do
    copy "$file"
    if [ $# = 1 ] || ! [ -f "$file" ] || [ "$3" -ge 5 ]; then continue; fi
    if [ "$2" = keepalived_includes ]; then copy_scripts "$file" || exit; fi
    "$2" <"$file" | grep . | while read -r pattern; do
      case $pattern in /*) pattern=.$pattern ;; *) pattern=${file%/*}/$pattern ;; esac
      copy_all "$pattern" "$2" $(($3 + 1)) || exit
    done || exit
  done
)

set -f
for files in etc/ha.d/ha.cf etc/ha.d/haresources etc/corosync/corosync.conf var/lib/pacemaker/cib/cib.xml \
  etc/drbd.d/*.res etc/drbd.d/*.conf etc/exports etc/exports.d/*.exports etc/nfs.conf etc/nfs.conf.d/*.conf \
  etc/sysconfig/nfs etc/tgt/targets.conf etc/tgt/conf.d/*.conf etc/hosts etc/sysconfig/sbd etc/default/sbd \
  var/lib/linstor.d/*.res var/lib/linstor.d/*.conf etc/keepalived/*.sh etc/systemd/system/nfs-server.service.d/*.conf \
  etc/lvm/lvm.conf etc/lvm/lvmlocal.conf var/lib/heartbeat/crm/cib.xml etc/drbd-reactor.toml etc/drbd-reactor.d/*.toml; do
  copy_all "$files" || exit
done
copy_all etc/drbd.conf drbd_includes 0 || exit
copy_all etc/keepalived/keepalived.conf keepalived_includes 0 || exit
if [ -r etc/fstab ]; then copy etc/fstab; fi

cib() { cat var/lib/pacemaker/cib/cib.xml var/lib/heartbeat/crm/cib.xml 2>/dev/null; }
parameter() { cib | grep -o "<nvpair [^>]*>" | grep " name=\"$1\"" | sed -n 's/.* value="\/\([^" ]*\)".*/\1/p'; }
# Prints the names of the agents, units and scripts that the cluster may start.
started() (
  set +f
  cib | grep -o '<primitive [^>]*>' | sed -n 's/.* type="\([^"]*\)".*/\1/p'
  cat etc/ha.d/haresources etc/keepalived/*.sh 2>/dev/null | sed 's/#.*//'
)
running() (set +f && cat proc/[0-9]*/comm 2>/dev/null | grep -v / | sort -u)

mariadb_includes() { sed -n 's/^[[:space:]]*!include[[:space:]]\{1,\}//p; s/^[[:space:]]*!includedir[[:space:]]\{1,\}\([^[:space:]]*\).*/\1\/*.cnf/p'; }
postgresql_includes() { sed -nE "s/^[[:space:]]*include(_if_exists)?[[:space:]=]+'([^']*)'.*/\2/p; s/^[[:space:]]*include_dir[[:space:]=]+'([^']*)'.*/\1\/*.conf/p"; }
samba_includes() { sed -n 's/^[[:space:]]*include[[:space:]]*=[[:space:]]*//p'; }

# Copies the files of the service $1 that match the patterns from $3 on, if the cluster or a process has a name that matches $2.
copy_service() (
  { started && running; } | grep -qwE "$2" || exit 0
  service=$1
  shift 2
  for files in "$@"; do copy_all "$files" "${service}_includes" 0 || exit; done
)

# shellcheck disable=SC2046 # The paths contain no spaces.
copy_service mariadb 'mysqld?|mariadbd?' etc/my.cnf etc/mysql/my.cnf $(parameter config | grep '\.cnf$') \
  'etc/systemd/system/mysql*.service.d/*.conf' 'etc/systemd/system/mariadb.service.d/*.conf' || exit
# shellcheck disable=SC2046
copy_service postgresql 'pgsql|postgres(ql)?|postmaster' 'etc/postgresql/*/*/postgresql.conf' \
  'var/lib/postgresql/*/*/postgresql*.conf' 'var/lib/pgsql/data/postgresql*.conf' 'var/lib/pgsql/*/data/postgresql*.conf' \
  $(parameter pgdata | sed 's,$,/postgresql*.conf,') $(parameter config | grep 'postgresql[^/]*\.conf$') \
  'etc/systemd/system/postgresql*.service.d/*.conf' || exit
copy_service samba 'smbd?|samba' etc/samba/smb.conf || exit

# An empty file stands for the link that enables a service of the cluster at boot.
for link in $(set +f && echo etc/systemd/system/multi-user.target.wants/*.service); do
  unit=$(basename "$link" .service)
  case $unit in
  mysql* | mariadb*) names='mysqld?|mariadb' ;;
  postgresql*) names='pgsql|postgresql' ;;
  nfs-server | nfs-kernel-server) names='nfs|nfsserver' ;;
  apache2 | httpd) names='apache2?|httpd' ;;
  *) names=$unit ;;
  esac
  if [ -L "$link" ] && started | grep -qwE -e "$names"; then begin file "$link"; fi
done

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

# The names of the running programs show what answers at an address, e.g. a database. Their arguments are left out.
programs=$(running)
if [ -n "$programs" ]; then
  begin file processes.txt
  printf '%s\n' "$programs"
fi

begin end ''
