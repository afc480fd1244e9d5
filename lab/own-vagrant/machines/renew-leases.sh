# shellcheck shell=bash
# Renews the DHCP leases of a machine of a user's Vagrant project, and changes no address. A restored machine does
# not know that its leases have run out meanwhile, and Vagrant finds a machine of libvirt by its lease.
export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
exec 2>/dev/null

if [ -d /run/systemd/netif/leases ]; then
  for lease in /run/systemd/netif/leases/*; do networkctl renew "${lease##*/}"; done
fi

# dhclient has no command for that. So a second one asks for the same lease, and configures nothing.
grep -lsx dhclient /proc/[0-9]*/comm | while read -r process; do
  words=()
  while IFS= read -r -d '' word; do words+=("$word"); done <"${process%comm}cmdline"
  [ "${#words[@]}" -gt 0 ] || continue
  grep -q '^bound to' < <(exec timeout 15 "${words[@]}" -d -v --no-pid -sf /bin/true </dev/null 2>&1)
  kill $!
done
true
