# Makes $1/public.box: a libvirt box like the public ones of Debian 12, with nothing of lab in it. It has the generic kernel, GRUB with
# net.ifnames=0, and neither a serial console nor tcpdump. The tests have no network, so apt finds the packages $2 in a folder.
# The other arguments go to mmdebstrap. norandmaps and a small ram disk only make emulated machines faster.
set -eu
cd "$1"
packages=$2
shift 2
cat >setup.sh <<'END'
set -eu
mkdir -p /srv/mirror/partial
apt-get -qq -o Dir::Cache::archives=/srv/mirror --download-only --no-install-recommends install "$@"
(cd /srv/mirror && apt-ftparchive packages . >Packages && apt-ftparchive release . >../Release && mv ../Release .)
rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/* /etc/apt/apt.conf.d/99mmdebstrap
echo 'deb [trusted=yes] file:/srv/mirror ./' >/etc/apt/sources.list
useradd -m -s /bin/bash vagrant
install -D -o vagrant -m 600 /keys /home/vagrant/.ssh/authorized_keys
chown vagrant /home/vagrant/.ssh
echo 'vagrant ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/vagrant
echo bookworm >/etc/hostname
echo '127.0.0.1 localhost bookworm' >/etc/hosts
echo '/dev/vda1 / ext4 defaults 0 0' >/etc/fstab
printf 'auto lo\niface lo inet loopback\nallow-hotplug eth0\niface eth0 inet dhcp\n' >>/etc/network/interfaces
printf 'GRUB_TIMEOUT=5\nGRUB_CMDLINE_LINUX_DEFAULT="net.ifnames=0 quiet norandmaps"\n' >/etc/default/grub
mkdir -p /boot/grub
cp -r /usr/lib/grub/i386-pc /boot/grub/
printf 'linux /vmlinuz root=/dev/vda1 net.ifnames=0 quiet norandmaps\ninitrd /initrd.img\nboot\n' >/boot/grub/grub.cfg
grub-mkimage -O i386-pc -p '(,msdos1)/boot/grub' -o /boot/grub/core.img biosdisk part_msdos ext2
rm /keys /setup.sh
END
mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io \
  --include=linux-image-amd64,grub-pc,systemd-sysv,systemd-timesyncd,udev,dbus,openssh-server,sudo,ifupdown,isc-dhcp-client,procps,apt-utils,zstd \
  --setup-hook='d="$1/etc/initramfs-tools" && mkdir -p "$d/conf.d" && echo MODULES=list >"$d/conf.d/small" && printf "%s\n" virtio_pci virtio_blk ext4 >"$d/modules"' \
  --customize-hook='copy-in setup.sh keys /' --customize-hook="chroot \"\$1\" sh /setup.sh $packages" bookworm tree "$@"
truncate -s 6G disk.raw
mke2fs -q -t ext4 -O ^metadata_csum_seed -E offset=1048576,nodiscard -d tree disk.raw 6143M
# One bootable partition from sector 2048 to the end.
perl -e 'print "\0" x 446, pack("C4 C4 V V x48 v", 128, 0, 0, 0, 131, 0, 0, 0, 2048, 6143 * 2048, 0xaa55)' |
  cat - tree/boot/grub/core.img | dd of=disk.raw conv=notrunc status=none
dd if=tree/boot/grub/i386-pc/boot.img of=disk.raw bs=440 count=1 conv=notrunc status=none
qemu-img convert -O qcow2 disk.raw box.img
echo '{"provider": "libvirt", "format": "qcow2", "virtual_size": 6}' >metadata.json
tar cf public.box metadata.json box.img
