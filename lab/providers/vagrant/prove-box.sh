# Proves that a prepared box can do what scenarios need, then removes what its clones must not share.
set -e
lacks() {
  echo "the box lacks $1" >&2
  exit 1
}
for module in drbd loop dm_mod ifb sch_netem sch_htb sch_tbf; do
  modprobe "$module" || lacks "the kernel module $module; cloud kernels leave some out"
done
for nic in eth0 eth1; do
  [ -e "/sys/class/net/$nic" ] || lacks "$nic; it needs the kernel argument net.ifnames=0"
done
grep -q '^__console__ ' /proc/consoles || lacks 'a console on __console__'
: >/etc/machine-id
rm -f /var/lib/dbus/machine-id /var/lib/dhcp/*.leases /etc/sysctl.d/90-lab-emulated.conf
