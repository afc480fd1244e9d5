# Runs DRBD's online verify, at a higher rate than a resync uses, and prints the state of DRBD. It is skipped unless
# the replicas are connected and up to date: verify would count the blocks of a missing disk as out of sync, and
# `drbdadm adjust` would reattach or reconnect the replica.
set -e
redundant() { __isInSync__; }
state=$(cat /proc/drbd); redundant || { echo "$state"; echo skipped; exit; }
trap 'drbdadm adjust __resource__' EXIT
__setVerifyAlg__
drbdadm disk-options --resync-rate=1G --c-min-rate=0 __volume__
# DRBD refuses a verify during a state change, e.g. while the cluster manager tries to promote the peer.
try=1; until drbdadm verify __volume__; do
  redundant && [ $try -lt 20 ] || exit 1
  try=$((try + 1)); sleep 2
done
# shellcheck disable=SC2034
for look in $(seq 1200); do grep -q " cs:Verify" /proc/drbd || break; sleep 0.5; done
cat /proc/drbd
