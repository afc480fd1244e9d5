# Turns Debian's cloud image into a box, then switches the machine off. It runs once, as root.
# The host sets SUITE, MIRROR, KEY and HAS_LOGINS, and reads the lines that begin with "lab-" from the serial console.
set -e
export DEBIAN_FRONTEND=noninteractive
exec >/run/first-boot.log 2>&1
console=/dev/ttyS0
[ ! -c /dev/ttyAMA0 ] || console=/dev/ttyAMA0

say() { printf '\nlab-%s\n' "$1" >$console; }
finish() {
  if [ $? = 0 ]; then
    say 'done'
  else
    tail -n 8 /run/first-boot.log | sed 's/^/lab-log: /' >$console
    say "hint: $hint"
  fi
  systemctl poweroff
}
trap finish EXIT
apt_get() { apt-get -qq -o Acquire::Retries=3 -o DPkg::Lock::Timeout=600 -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-unsafe-io "$@"; }

hint="use Debian's \"generic\" image of $SUITE, and check LAB_CLOUD_IMAGE"
systemctl mask --runtime --now "serial-getty@${console#/dev/}"
say 'step: checking the image'
if ! grep -qx "VERSION_CODENAME=$SUITE" /etc/os-release || uname -r | grep -q cloud; then
  echo "the image has $(sed -n 's/^PRETTY_NAME=//p' /etc/os-release) with Linux $(uname -r)"
  exit 1
fi

say 'step: installing ifupdown'
hint="machines must be able to reach Debian's packages: set http_proxy, or set LAB_MIRROR to a mirror of them"
if [ "$HAS_LOGINS" = true ]; then
  mount -r "$(blkid -o device -t TYPE=iso9660 | head -n 1)" /mnt
  # shellcheck source=/dev/null
  . /mnt/logins
  umount /mnt
fi
systemctl disable --now apt-daily.timer apt-daily-upgrade.timer
# Backports vanish before their release does, and apt would then fail. A mirror may have no updates.
rm -f /etc/apt/sources.list.d/*
echo "deb $MIRROR $SUITE main" >/etc/apt/sources.list
apt_get -o APT::Update::Error-Mode=any update
for more in "$MIRROR $SUITE-updates" "$MIRROR-security $SUITE-security"; do
  if /usr/lib/apt/apt-helper download-file "${more% *}/dists/${more#* }/Release" /run/Release >/dev/null 2>&1; then
    echo "deb $more main" >>/etc/apt/sources.list
  fi
  rm -f /run/Release
done
apt_get -o APT::Update::Error-Mode=any update
apt_get --no-install-recommends install ifupdown isc-dhcp-client

say 'step: removing cloud-init and netplan'
hint='run the command again'
# networkd would remove the addresses of a cluster when it restarts or a cable is pulled. Vagrant prefers netplan if that is installed.
apt_get purge cloud-init netplan.io systemd-resolved unattended-upgrades
systemctl mask systemd-networkd.service systemd-networkd.socket systemd-networkd-wait-online.service
rm -rf /etc/netplan /etc/cloud /var/lib/cloud /var/log/cloud-init* /etc/resolv.conf
: >/etc/resolv.conf
printf 'source /etc/network/interfaces.d/*\n\nauto lo\niface lo inet loopback\n\nauto eth0\niface eth0 inet dhcp\n' >/etc/network/interfaces
echo "$SUITE" >/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 %s\n' "$SUITE" >/etc/hosts

say 'step: setting up the user and the boot loader'
useradd --create-home --shell /bin/bash --password '*' vagrant
install -d -o vagrant -g vagrant -m 700 /home/vagrant/.ssh
echo "$KEY" | install -o vagrant -g vagrant -m 600 /dev/stdin /home/vagrant/.ssh/authorized_keys
echo 'vagrant ALL=(ALL) NOPASSWD: ALL' | install -m 440 /dev/stdin /etc/sudoers.d/vagrant
# Machines may have neither a serial port nor a graphics card. User-Mode Linux cannot run on a processor with AMX.
cat >/etc/default/grub.d/90-box.cfg <<'END'
GRUB_CMDLINE_LINUX="net.ifnames=0 clearcpuid=amx_tile"
GRUB_CMDLINE_LINUX_DEFAULT="quiet"
GRUB_TERMINAL=console
GRUB_GFXPAYLOAD_LINUX=text
END
update-grub
# On a busy host, systemd gives up waiting for the EFI partition, and would then stop the boot. The root has grown already.
sed -i -E 's/,x-systemd.growfs//; s|(/boot/efi[[:space:]]+vfat[[:space:]]+[^[:space:]]+)|\1,nofail|' /etc/fstab

apt-get clean
rm -rf /var/lib/apt/lists/*_* /var/lib/dbus/machine-id /var/lib/systemd/random-seed
: >/etc/machine-id
sync
