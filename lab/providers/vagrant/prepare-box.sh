# Makes a public box of Debian like the system image of lab. It runs as root, and the machine reboots afterwards.
set -e
export DEBIAN_FRONTEND=noninteractive
__files__
sysctl -q --system
systemctl stop apt-daily.timer apt-daily-upgrade.timer || true

[ ! -e /usr/sbin/policy-rc.d ] || mv /usr/sbin/policy-rc.d /usr/sbin/policy-rc.d.box
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 755 /usr/sbin/policy-rc.d
for try in 1 2 3 4 5; do
  if apt-get -qq -o Acquire::Retries=5 -o APT::Update::Error-Mode=any update; then break; fi
  [ "$try" -lt 5 ]
  sleep 20
done
# The box boots without these packages, so its ram disk need not be made again for each of them.
echo update_initramfs=no >/etc/initramfs-tools/update-initramfs.conf
apt-get -qq -o Acquire::Retries=5 -o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold \
  -o Dpkg::Options::=--force-unsafe-io --no-install-recommends --no-upgrade install __packages__
echo update_initramfs=yes >/etc/initramfs-tools/update-initramfs.conf
rm /usr/sbin/policy-rc.d
[ ! -e /usr/sbin/policy-rc.d.box ] || mv /usr/sbin/policy-rc.d.box /usr/sbin/policy-rc.d
apt-get clean

export SYSTEMD_OFFLINE=1
__quietSystem__
# The guest additions set the clock every 10 s.
for unit in vboxadd vboxadd-service virtualbox-guest-utils unattended-upgrades; do
  ln -sf /dev/null "/etc/systemd/system/$unit.service"
done
# sshd runs without PAM from now on, and would refuse the keys of a locked user.
for user in root "$SUDO_USER"; do
  if grep -q "^$user:!" /etc/shadow; then usermod -p '*' "$user"; fi
done
grep -q console=__console__ /proc/cmdline || update-grub
