# Prints what lab must know about a server of a real cluster, as lines "<fact> <value>". It only reads.
fact() { [ -z "$2" ] || echo "$1 $2"; }
runs() { grep -qsx "$1" /proc/[0-9]*/comm; }
version() { fact "version $1" "$(grep -o -m 1 '[0-9][0-9]*\.[0-9][0-9.]*' | head -n 1)"; }
corosync_timer() { timeout 10 corosync-cmapctl -g "runtime.config.totem.$1" | sed 's/.* = //'; }
heartbeat_timer() { awk -v name="$1" '$1 == name { value = $2 } END { print value }' /etc/ha.d/ha.cf; }
exec 2>/dev/null

fact user "$(id -u)"
fact name "$(uname -n)"
fact 'version kernel' "$(uname -r)"
fact 'version system' "$(sed -n 's/^PRETTY_NAME="\{0,1\}\([^"]*\).*/\1/p' /etc/os-release)"
if ! command -v journalctl >/dev/null; then
  fact journal absent
elif [ -n "$(journalctl --system --quiet --lines 1)" ]; then
  fact journal readable
fi
if command -v drbdsetup >/dev/null; then version drbd </proc/drbd; fi
if [ "$(cat /proc/fs/nfsd/threads)" -gt 0 ]; then fact grace "$(cat /proc/fs/nfsd/nfsv4gracetime)"; fi

if runs pacemakerd; then
  fact manager pacemaker
  fact name "$(timeout 10 crm_node --name)"
  pacemakerd --version | version pacemaker
  corosync -v | version corosync
  fact token "$(corosync_timer token)"
  fact consensus "$(corosync_timer consensus)"
elif runs heartbeat; then
  fact manager heartbeat
  fact deadtime "$(heartbeat_timer deadtime)"
  fact keepalive "$(heartbeat_timer keepalive)"
elif runs keepalived; then
  fact manager keepalived
  keepalived --version 2>&1 | version keepalived
  awk '$1 == "advert_int" { print "advert_int", $2 }' /etc/keepalived/keepalived.conf
fi
true
