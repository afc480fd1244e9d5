#!/bin/sh
# Joins the servers, and creates both volumes.
# Usage: volumes.sh SERVER...
set -eu
servers=$*

# Runs a command until it succeeds. A new peer needs a moment to join.
retry() {
  for _ in $(seq 30); do
    "$@" && return
    sleep 2
  done
  return 1
}

# Usage: volume NAME [OPTION...]
volume() {
  name=$1
  for server in $servers; do set -- "$@" "$server:/srv/bricks/$name"; done
  # "force" allows bricks on the root file system.
  gluster volume list | grep -qx "$name" || retry gluster --mode=script volume create "$@" force
  gluster volume info "$name" | grep -qx 'Status: Started' || gluster volume start "$name"
}

for server in $servers; do retry gluster peer probe "$server"; done
volume replicated replica 3
volume distributed
