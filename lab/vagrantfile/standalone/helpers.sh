# on NAME...: succeeds on these machines
on() { case " $* " in *" $MACHINE "*) ;; *) false ;; esac; }

# Fails on a machine that joins a cluster which already has its data.
new_cluster() { [ "$NEW_CLUSTER" = true ]; }

# install_packages NAME...: policy-rc.d keeps daemons from starting before they are configured; a box keeps its own
install_packages() {
  [ "$(dpkg-query -W -f '${Status}\n' "$@" 2>&1 | grep -c 'ok installed')" != $# ] || return 0
  policy=/usr/sbin/policy-rc.d
  [ -e $policy ] || { printf '#!/bin/sh\nexit 101\n' | write $policy 755; trap 'rm -f $policy' EXIT; }
  [ -e /run/apt-updated ] || { wait_for 'the package lists' 300 'apt-get -o APT::Update::Error-Mode=any update' && touch /run/apt-updated; }
  DEBIAN_FRONTEND=noninteractive apt-get -qq -o Acquire::Retries=5 -o DPkg::Lock::Timeout=300 -o Dpkg::Use-Pty=0 \
    -o Dpkg::Options::=--force-confold --no-install-recommends install "$@"
}

# write PATH [MODE]: replaces a file with standard input
write() { mkdir -p "${1%/*}/" && (umask 077 && cat >"$1.new") && chmod "${2:-644}" "$1.new" && mv "$1.new" "$1"; }

# wait_for WHAT SECONDS COMMAND: repeats the command until it succeeds
wait_for() {
  for _ in $(seq "$2"); do
    if seen=$(sh -c "$3" 2>&1); then return; else sleep 1; fi
  done
  echo "waited $2 s for $1; last seen: $seen" >&2
  exit 1
}
