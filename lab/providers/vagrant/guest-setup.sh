# Lets root log in with the public key $1. If $2 is "emulated", also disables address space randomisation: QEMU caches translated
# code by virtual address, and would otherwise translate every program again each time it starts.
set -e
umask 077
mkdir -p /root/.ssh
grep -qxF "$1" /root/.ssh/authorized_keys 2>/dev/null || printf '%s\n' "$1" >> /root/.ssh/authorized_keys
# Vagrant has its own key in the machine by now, but before 2.4 it leaves the second well-known one.
keys=/home/${SUDO_USER:-}/.ssh/authorized_keys
if grep -qsv 'vagrant insecure public key' "$keys"; then sed -i '/^ssh-ed25519 .*vagrant insecure public key/d' "$keys"; fi
# udev tries the new NICs before Vagrant has configured them, which leaves the system degraded.
systemctl reset-failed 'ifup@*' 2>/dev/null || true
[ "$2" = emulated ] || exit 0
mkdir -p /etc/sysctl.d
echo kernel.randomize_va_space=0 > /etc/sysctl.d/90-lab-emulated.conf
chmod 644 /etc/sysctl.d/90-lab-emulated.conf
echo 0 > /proc/sys/kernel/randomize_va_space
