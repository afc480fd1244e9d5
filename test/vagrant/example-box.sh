# Builds example.box in the folder $1: a libvirt box of Debian 12 that has the packages of the Vagrant examples.
# Their services are disabled and have no data. The folder must contain vagrant.pub. The other arguments go to mmdebstrap.
set -eu
cd "$1"
shift

cat >setup.sh <<'END'
set -eu
useradd --create-home --shell /bin/bash vagrant
install -d -o vagrant -g vagrant -m 700 /home/vagrant/.ssh
install -o vagrant -g vagrant -m 600 /vagrant.pub /home/vagrant/.ssh/authorized_keys
printf 'Defaults !fqdn\nvagrant ALL=(ALL) NOPASSWD: ALL\n' >/etc/sudoers.d/vagrant
# The default key exchange takes seconds under emulation.
printf 'UseDNS no\nKexAlgorithms curve25519-sha256,ecdh-sha2-nistp256\n' >/etc/ssh/sshd_config.d/emulated.conf
sed -i /pam_motd/d /etc/pam.d/sshd

echo bookworm >/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 bookworm\n' >/etc/hosts
# The pattern matches the first interface, whichever slot libvirt gives it.
printf 'auto lo\niface lo inet loopback\n\nauto /en*/1=management\niface management inet dhcp\n' >/etc/network/interfaces
echo '/dev/vda1 / ext4 noatime 0 0' >/etc/fstab

for unit in patroni etcd postgresql glusterd glustereventsd haproxy nginx nftables; do
  [ ! -e "/lib/systemd/system/$unit.service" ] || systemctl disable "$unit"
done
for timer in /lib/systemd/system/*.timer; do ln -sf /dev/null "/etc/systemd/system/${timer##*/}"; done
systemctl mask systemd-timesyncd.service e2scrub_reap.service getty-static.service getty@tty1.service
# Each start of glusterd would configure geo-replication, which takes 35 s under emulation.
rm /usr/lib/x86_64-linux-gnu/glusterfs/gsyncd
mkdir -p /var/log/journal /boot/grub
python3 -m compileall -qq -j 0 /usr/lib/python3.11 /usr/lib/python3/dist-packages

printf 'virtio_pci\nvirtio_blk\nvirtio_net\n' >>/etc/initramfs-tools/modules
update-initramfs -u
options='console=ttyS0 quiet mitigations=off norandmaps init_on_alloc=0 transparent_hugepage=never apparmor=0 selinux=0'
options="$options audit=0 fsck.mode=skip cryptomgr.notests no_timer_check"
printf 'linux /vmlinuz root=/dev/vda1 rootfstype=ext4 rw %s\ninitrd /initrd.img\nboot\n' "$options" >/boot/grub/early.cfg
grub-mkimage -O i386-pc -p '(hd0,msdos1)/boot/grub' -c /boot/grub/early.cfg -o /boot/grub/core.img \
  biosdisk part_msdos ext2 linux boot

echo 'deb http://deb.debian.org/debian bookworm main' >/etc/apt/sources.list
rm -rf /etc/apt/sources.list.d/* /etc/apt/apt.conf.d/99mmdebstrap /var/lib/etcd/* /var/lib/glusterd/glusterd.info
rm /setup.sh /vagrant.pub
: >/etc/resolv.conf
END

mkdir -p early/etc/postgresql-common/createcluster.d early/etc/initramfs-tools/conf.d
echo 'create_main_cluster = false' >early/etc/postgresql-common/createcluster.d/none.conf
printf 'MODULES=list\nCOMPRESS=lz4\nRESUME=none\n' >early/etc/initramfs-tools/conf.d/small

system=linux-image-cloud-amd64,initramfs-tools,lz4,grub-pc-bin,init,udev,dbus,kmod,procps,sudo,openssh-server
network=ifupdown,isc-dhcp-client,iproute2,iputils-ping,netbase,nftables,rsync,curl
services=patroni,python3-etcd,etcd-server,postgresql,postgresql-client,glusterfs-server,glusterfs-client,haproxy,nginx-light
mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include="$system,$network,$services,perl,python3-apt" \
  --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
  --setup-hook='cp -r early/etc "$1"' \
  --customize-hook='copy-in setup.sh vagrant.pub /' --customize-hook='chroot "$1" sh /setup.sh' \
  bookworm tree "$@"

truncate -s 4G disk.raw
echo 'start=2048, type=83, bootable' | sfdisk -q disk.raw
mke2fs -q -F -t ext4 -O ^metadata_csum_seed -E offset=$((2048 * 512)),nodiscard -d tree disk.raw 4095m
# GRUB's boot sector loads core.img from sector 1.
head -c 440 tree/usr/lib/grub/i386-pc/boot.img | dd of=disk.raw conv=notrunc status=none
dd if=tree/boot/grub/core.img of=disk.raw seek=1 conv=notrunc status=none
qemu-img convert -O qcow2 disk.raw box.img
echo '{ "provider": "libvirt", "format": "qcow2", "virtual_size": 4 }' >metadata.json
tar -cf example.box metadata.json box.img
