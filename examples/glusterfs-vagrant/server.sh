#!/bin/sh
# Installs and starts GlusterFS.
set -eu

if ! command -v glusterd >/dev/null; then
  apt-get update
  DEBIAN_FRONTEND=noninteractive apt-get install -y glusterfs-server
fi

mkdir -p /srv/bricks
systemctl enable --now glusterd
