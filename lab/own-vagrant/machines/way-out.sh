# Closes ("add") or opens ("del") the way out of a machine of a user's Vagrant project. It needs only ip.
# The project's networks stay reachable where they are directly attached, and so does the host. What the user
# has allowed may take the default route. Everything else is unreachable.
export PATH="$PATH:/usr/sbin:/sbin"
verb=$1
attached='__attached__'
allowed='__allowed__'

# systemd-networkd removes rules that it has not made, except the kernel's. An old ip cannot name a protocol.
rule() {
  ip "$@" protocol kernel 2>/dev/null || ip "$@" 2>/dev/null
}

rule_to() {
  case $1 in *:*) family=-6 ;; *) family=-4 ;; esac
  rule "$family" rule "$verb" priority 17 to "$@"
}

for network in $attached fe80::/10; do rule_to "$network" lookup main suppress_prefixlength 0; done
for network in $allowed 224.0.0.0/4 255.255.255.255 ff00::/8; do rule_to "$network" lookup main; done
for family in -4 -6; do rule "$family" rule "$verb" priority 18 unreachable; done
true
