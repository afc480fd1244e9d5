#!/bin/sh
# The database is intact, and has a row for each call that succeeded on this client.
set -e
ask() { sqlite3 -cmd '.timeout 60000' "$LAB_DIRECTORY/calls.db" "$1"; }

state=$(ask 'PRAGMA integrity_check')
[ "$state" = ok ] || { echo "the database is damaged: $state" >&2; exit 1; }

ask "SELECT call FROM calls WHERE client = '$LAB_CLIENT'" >found
missing=$(grep -cvxFf found "$LAB_SUCCEEDED" || :)
[ "$missing" = 0 ] || { echo "$missing committed rows are missing" >&2; exit 1; }
