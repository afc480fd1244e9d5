# Makes the disk of the virtual machine on a node, from the node's own programs and their libraries. The image file is written in full:
# the node would otherwise have to allocate blocks while the virtual machine waits for its fsync.
mkdir -p __folder__
tree=$(mktemp -d)
cd "$tree" && mkdir -p bin sbin dev proc sys tmp etc usr/bin __pages__
cp /bin/busybox bin/busybox
for applet in sh init mount ip uname sync sleep killall poweroff reboot cat; do ln -s busybox bin/$applet; done
ln -s ../bin/busybox sbin/init
cp /usr/bin/perl usr/bin/perl; cp /sbin/e2fsck sbin/e2fsck
modules=$(perl -e 'use strict; use warnings; use Fcntl; use Socket; use IO::Handle; use Errno; print "$_\n" for values %INC, @DynaLoader::dl_shared_objects')
libraries=$(ldd /usr/bin/perl /sbin/e2fsck | sed -n 's/^.* => //; s/^[[:space:]]*\(\/[^ ]*\) .*/\1/p' | sort -u)
for needed in $modules $libraries; do mkdir -p ".${needed%/*}"; cp -L "$needed" ".$needed"; done
cp __sources__/server srv/server; cp __sources__/inittab etc/inittab
cp __sources__/boot etc/boot; chmod 755 etc/boot
cp __sources__/network etc/network; chmod 755 etc/network
cp __sources__/shutdown etc/shutdown; chmod 755 etc/shutdown
cd / && dd if=/dev/zero of=__image__ bs=1M count=__sizeMib__ conv=fsync status=none
mke2fs -q -F -t ext4 -b 4096 -N 1024 -J size=4 -E nodiscard,lazy_itable_init=0,lazy_journal_init=0,root_owner=0:0 -d "$tree" __image__
rm -rf "$tree"
