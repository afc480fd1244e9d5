# Prints what lab must know about a server of a real cluster, as lines "<fact> <value>". It only reads.
fact() { [ -z "$2" ] || echo "$1 $2"; }
runs() { grep -qsx "$1" /proc/[0-9]*/comm; }
version() { fact "version $1" "$(grep -o -m 1 '[0-9][0-9]*\.[0-9][0-9.]*' | head -n 1)"; }
corosync_value() { timeout 10 corosync-cmapctl -g "$1" | sed 's/.* = //'; }
heartbeat_timer() { awk -v name="$1" '$1 == name { value = $2 } END { print value }' /etc/ha.d/ha.cf; }
drbd_timer() { echo "$drbd_options" | awk -v name="$1" '$1 == name { print "drbd." name, $2 + 0 }'; }

corosync_facts() {
  corosync -v | version corosync
  fact token "$(corosync_value runtime.config.totem.token)"
  fact consensus "$(corosync_value runtime.config.totem.consensus)"
}

# Prints the value of an option with which keepalived was started, by its short and its long name.
keepalived_option() {
  process=$(grep -lsx keepalived /proc/[0-9]*/comm | head -n 1)
  tr '\0' '\n' <"${process%comm}cmdline" |
    sed -n -e "/^\(-$1\|--$2\)\$/{n;p;q;}" -e "s/^--$2=//p" -e "s/^-$1\(..*\)/\1/p"
}

# Prints a file of keepalived with the files that it includes, to the depth $2, and without its passwords.
keepalived_lines() (
  [ "$2" -gt 0 ] && [ -f "$1" ] && cd "$(dirname "$1")" || exit
  tr -d '\r' <"$(basename "$1")" | sed 's/auth_pass[[:space:]][^}]*//' | while read -r word rest || [ -n "$word" ]; do
    case $word in
      include | include[rmwba])
        for file in $(echo "$rest" | tr -d '"' | sed 's/[[:space:]].*//'); do keepalived_lines "$file" $(($2 - 1)); done
        ;;
      *) printf 'keepalived.conf %s %s\n' "$word" "$rest" ;;
    esac
  done
)

exec 2>/dev/null

fact user "$(id -u)"
fact name "$(uname -n)"
fact zone "$(unset TZ; date +%z)"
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
  corosync_facts
  if runs sbd; then
    device=$(sed -n "s/^SBD_DEVICE=[\"' ]*\([^;\"' ]*\).*/\1/p" /etc/sysconfig/sbd /etc/default/sbd | tail -n 1)
    [ -z "$device" ] || fact sbd.msgwait "$(timeout 10 sbd -d "$device" dump | sed -n 's/.*(msgwait) *: //p')"
  fi
elif runs heartbeat; then
  fact manager heartbeat
  fact deadtime "$(heartbeat_timer deadtime)"
  fact keepalive "$(heartbeat_timer keepalive)"
elif runs keepalived; then
  fact manager keepalived
  keepalived --version 2>&1 | version keepalived
  fact config-id "$(keepalived_option i config-id)"
  config=$(keepalived_option f use-file)
  [ -n "$config" ] || [ -e /etc/keepalived/keepalived.conf ] || config=/usr/local/etc/keepalived/keepalived.conf
  keepalived_lines "${config:-/etc/keepalived/keepalived.conf}" 5
elif runs drbd-reactor; then
  timeout 3 drbd-reactor --version | version drbd-reactor
  drbd_options=$(timeout 3 drbdsetup show --show-defaults)
  drbd_timer ping-int
  drbd_timer ping-timeout
elif runs corosync; then
  corosync_facts
  fact node-id "$(corosync_value runtime.votequorum.this_node_id)"
fi
true
