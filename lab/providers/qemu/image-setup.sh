# Runs once in the new image. root and the user of boxes have no password ('*'). They must not be locked ('!'): sshd
# runs without PAM and would
# refuse their keys too. GRUB's core image is built here, so that packing a box needs no GRUB on the host; (,msdos1) is the first
# partition of the disk that it boots from.
set -e
export PATH=/usr/sbin:/usr/bin:/sbin:/bin
usermod -p '*' root
useradd -u __userId__ -p '*' -m -s /bin/bash __user__
mkdir -p /boot/grub
cp /usr/lib/grub/i386-pc/boot.img __sector__
grub-mkimage -O i386-pc -p '(,msdos1)/boot/grub' -o __core__ biosdisk part_msdos ext2 normal linux boot
# An emulated processor needs seconds to unpack its kernel, so QEMU gets it unpacked (PVH boot). If that fails, it takes the packed one.
packed=$(echo /boot/vmlinuz-*)
unpack() {
  at=$(LC_ALL=C grep -abo -m 1 -F "$1" "$packed" | head -n 1 | cut -d : -f 1)
  shift
  [ -z "$at" ] || tail -c "+$((at + 1))" "$packed" | "$@" 2>/dev/null >__kernel__ || true
  [ "$(head -c 4 __kernel__ | tail -c 3)" = ELF ]
}
: >__kernel__
unpack "$(printf '\3757zXZ')" xz -dc --single-stream || unpack "$(printf '\050\265\057\375')" zstd -dc || cp "$packed" __kernel__
# The kernel checks the signatures of its modules, which takes an emulated processor a fifth of its boot. One without is loaded as well.
find /lib/modules -name '*.ko' -exec perl -e '
  for (@ARGV) {
    open my $module, "+<", $_ or die "$_: $!";
    seek $module, -40, 2 and read($module, my $end, 40) == 40 or next;
    my ($size, $mark) = unpack "x8 N a28", $end;
    truncate $module, (-s $module) - 40 - $size if $mark eq "~Module signature appended~\n";
  }' {} +
version=$(ls /lib/modules)
update-initramfs -c -k "$version" >/dev/null
# The kernel's package only makes this link with a ram disk of its own. A box boots by it.
ln -sf "boot/initrd.img-$version" /initrd.img
# The ram disk of the distribution runs udev first and is packed, which an emulated processor needs 3 of 10 s for. QEMU gets one that
# only loads the drivers of its disk.
tree=$(mktemp -d)
mkdir "$tree/bin" "$tree/dev" "$tree/lib" "$tree/modules" "$tree/root"
cp /lib/klibc-*.so "$tree/lib/"
ln -s . "$tree/usr" # where programs of Debian 13 look for it
for program in sh insmod mount run-init; do cp "/usr/lib/klibc/bin/$program" "$tree/bin/"; done
chroot "$tree" /bin/sh -c :
{
  echo '#!/bin/sh'
  echo 'mount -t devtmpfs dev /dev'
  modprobe -S "$version" --show-depends -a virtio_pci virtio_blk ext4 |
    awk '$1 == "insmod" && !seen[$2]++ { print $2 }' |
    while read -r module; do
      file=$(basename "$module")
      case $file in
        *.xz) xz -dc "$module" ;;
        *.zst) zstd -dc "$module" ;;
        *) cat "$module" ;;
      esac >"$tree/modules/${file%%.*}"
      # A processor may lack what a faster variant of a checksum needs.
      echo "insmod /modules/${file%%.*} 2>/dev/null"
    done
  echo 'mount -t ext4 -o rw,noatime /dev/vda /root && mount -o move /dev /root/dev'
  echo 'exec run-init /root /sbin/init "$@" </root/dev/console >/root/dev/console 2>&1'
} >"$tree/init"
chmod 755 "$tree/init"
(cd "$tree" && find . | cpio --quiet -H newc -o) >__initrd__
rm -r "$tree"
rm -f /etc/ssh/ssh_host_rsa_key* /etc/ssh/ssh_host_ecdsa_key* /etc/ssh/ssh_host_ed25519_key.pub
__quietSystem__
# They look for encrypted disks, a console and the like at every reload of systemd.
mkdir -p /etc/systemd/system-generators
for name in cryptsetup getty gpt-auto hibernate-resume integritysetup rc-local run system-update veritysetup; do
  ln -s /dev/null "/etc/systemd/system-generators/systemd-$name-generator"
done
: > /etc/machine-id
rm -f /var/lib/dbus/machine-id /var/log/*.log /var/log/apt/* /var/log/syslog
