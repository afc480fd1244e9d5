#!/bin/sh
# Writes /etc/hosts, without Vagrant's line that maps the machine's own name to 127.0.x.1.
# Usage: hosts.sh 'ADDRESS NAME'...
set -eu

printf '%s\n' '127.0.0.1 localhost' '::1 localhost' "$@" >/etc/hosts
