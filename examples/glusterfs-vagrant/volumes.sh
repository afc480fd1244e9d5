#!/bin/sh
# Joins the servers, and creates both volumes.
# Usage: volumes.sh SERVER1 SERVER2 SERVER3
set -eu

# Runs a command until it succeeds. A new peer needs a moment to join.
retry() {
  for _ in $(seq 30); do
    "$@" && return
    sleep 2
  done
  return 1
}

# Usage: volume SERVER...
volume() {
  name=replica$#
  bricks=$(for server in "$@"; do echo "$server:/srv/bricks/$name"; done)
  # "force" allows bricks on the root file system.
  # shellcheck disable=SC2086
  gluster volume list | grep -qx "$name" || retry gluster --mode=script volume create "$name" replica $# $bricks force
  # Without a quorum, two replicas could split. Three have it by default.
  gluster volume set "$name" cluster.quorum-type auto
  gluster volume info "$name" | grep -qx 'Status: Started' || gluster volume start "$name"
}

for server in "$@"; do retry gluster peer probe "$server"; done
volume "$1" "$2" "$3"
volume "$1" "$2"
