#!/bin/sh
# Builds the plugin from the sources beside this file, as the file $1. $2 is the hash of the sources, by which lab recognises it.
# Further arguments go to the compiler.
set -e
plugin=$1 hash=$2
shift 2
cd "$(dirname "$0")"
gcc -O2 -Wall -Wextra -fPIC -shared -s -fvisibility=hidden "-DSOURCES=\"$hash\"" "$@" -o "$plugin" gate.c main-loop.c flush.c room.c
