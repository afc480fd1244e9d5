# Prints what lab must know about a machine of a user's Vagrant project, as lines "<fact> <value>", and the
# lines of ip. It only reads.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
exec 2>/dev/null

echo "name $(uname -n)"
echo "boot $(cat /proc/sys/kernel/random/boot_id)"
for nic in /sys/class/net/*; do
  # A bond gives its own address to its members.
  [ ! -e "$nic/device" ] || echo "nic ${nic##*/} $(cat "$nic/bonding_slave/perm_hwaddr" || cat "$nic/address")"
done
ip -o address show scope global
sed 's/^/mount /' /proc/self/mountinfo
# The state 0A is LISTEN (proc_net_tcp(5)).
sed -n 's/^ *[0-9]*: \([^ ]*\) [^ ]* 0A .*/socket \1/p' /proc/net/tcp /proc/net/tcp6
for program in ip journalctl nft systemctl tc; do
  ! command -v "$program" >/dev/null || echo "program $program"
done
# A minimal Debian has perl-base, which lacks this module.
! perl -MTime::HiRes -e 1 || echo 'program perl'
! grep -qx 'write back' /sys/block/[hsv]d*/queue/write_cache /sys/block/nvme*/queue/write_cache || echo 'cache on'
