# Installs a copy of the packaged agent portblock that behaves alike whatever its version is. Run it in a network
# namespace of its own (unshare --net), because it tries the copy on the firewall before it installs it.
#
# What the copy corrects, by release of resource-agents. Distributions backport these changes to older numbers.
# - Before 4.14, the agent does not find its rule in the output of iptables 1.8.9, and never removes it.
# - Since 4.17, every action fails without tickle_dir. A standby lacks that folder, so it may never open the port.
# - Since 4.17, the agent prefers nft, with which reset_local_on_unblock_stop leaves a rule that rejects all answers.
# - In 4.17, the monitor of `block` fails while the port is open, and firewall=iptables asks for nft.
# - In 4.18, that monitor fails while `unblock` stops.
# shellcheck disable=SC2016
set -e
export OCF_ROOT=/usr/lib/ocf
agents=$OCF_ROOT/resource.d
HA_RSCTMP=$(mktemp -d)
copy=$agents/lab/.portblock
trap 'rm -rf "$HA_RSCTMP" $copy' EXIT
refuse() { printf '%s\n' "ocf:lab:portblock is not installed: $1" "hint: $2" >&2; exit 1; }
[ -f $agents/heartbeat/portblock ] || refuse 'portblock is missing' 'install resource-agents, or resource-agents-extra'
iptables -S >/dev/null || refuse 'iptables does not work' 'install iptables'
mkdir -p $agents/lab
sed -e '1a OCF_RESKEY_firewall=iptables OCF_RESKEY_status_check=pseudo' \
  -e '1a [ -d "$OCF_RESKEY_tickle_dir" ] || unset OCF_RESKEY_tickle_dir' \
  -e '__ruleEdit__' \
  -e 's/check_binary $NFTABLES/check_binary $IPTABLES/' \
  -e 's/if test -e "$state_file" && test .*; then/if test -e "$state_file"; then/' \
  $agents/heartbeat/portblock >$copy
chmod 755 $agents/lab $copy
unfit='do not use portblock on this system'
$copy meta-data | grep -q reset_local_on_unblock_stop || refuse 'the packaged agent is too old' "$unfit"
export HA_RSCTMP OCF_RESKEY_protocol=tcp OCF_RESKEY_portno=2049 OCF_RESKEY_ip=192.0.2.1
try() { # resource, action, its tickle_dir, and the expected exit status and number of rules
  status=0
  OCF_RESOURCE_INSTANCE=$1 OCF_RESKEY_action=$1 OCF_RESKEY_tickle_dir=$3 OCF_RESKEY_reset_local_on_unblock_stop=${3:+true} \
    $copy "$2" </dev/null >/dev/null 2>&1 || status=$?
  got="status $status, rules $(iptables -S | sed -n '/^-A/p' | wc -l)"
  [ "$got" = "status $4, rules $5" ] || refuse "the $2 of $1 gave $got, not $4 and $5" "$unfit"
}
try unblock monitor "$HA_RSCTMP/missing" 7 0
try block start '' 0 1
try unblock start "$HA_RSCTMP" 0 0
try block monitor '' 0 0
try unblock monitor "$HA_RSCTMP" 0 0
try unblock stop "$HA_RSCTMP" 0 1
try block stop '' 0 0
mv $copy $agents/lab/portblock
