# Makes, in the folder $1, an image like the "generic" cloud image of the release $2, and a mirror that has the packages $3.
# Packages, partitions and settings follow Debian's build configuration (https://salsa.debian.org/cloud-team/debian-cloud-images).
# Two things differ: apt accepts the unsigned mirror, and norandmaps makes emulated machines faster.
# The other arguments go to mmdebstrap.
set -eu
cd "$1"
suite=$2
packages=$3
shift 3
uuid=6c616200-0000-4000-8000-000000000001

cat >setup.sh <<'END'
set -eu
suite=$1 uuid=$2
shift 2
mkdir -p /mirror/pool/partial "/mirror/dists/$suite/main/binary-amd64"
apt-get -qq -o Dir::Cache::archives=/mirror/pool --download-only --no-install-recommends --no-upgrade install "$@"
cd /mirror
for file in pool/*%*; do mv "$file" "$(echo "$file" | tr % _)"; done
apt-ftparchive packages pool >"dists/$suite/main/binary-amd64/Packages"
apt-ftparchive -o "APT::FTPArchive::Release::Codename=$suite" release "dists/$suite" >Release
mv Release "dists/$suite/"

rm -rf /etc/apt/sources.list.d/* /var/lib/apt/lists/* /etc/apt/apt.conf.d/99mmdebstrap /etc/ssh/ssh_host_* /setup.sh
mkdir -p /etc/apt/mirrors /etc/default/grub.d /boot/grub /boot/efi
: >/etc/apt/sources.list
echo https://deb.debian.org/debian >/etc/apt/mirrors/debian.list
cat >/etc/apt/sources.list.d/debian.sources <<SOURCES
Types: deb deb-src
URIs: mirror+file:///etc/apt/mirrors/debian.list
Suites: $suite $suite-updates $suite-backports
Components: main
SOURCES
echo 'Acquire::AllowInsecureRepositories "true"; APT::Get::AllowUnauthenticated "true";' >/etc/apt/apt.conf.d/90unsigned
printf 'apt: { generate_mirrorlists: true }\nsystem_info: { default_user: { name: debian, lock_passwd: true } }\n' \
  >/etc/cloud/cloud.cfg.d/01_debian_cloud.cfg
sed -i 's/^#PasswordAuthentication yes/PasswordAuthentication no/' /etc/ssh/sshd_config
systemctl enable systemd-networkd systemd-resolved
ln -sf /run/systemd/resolve/resolv.conf /etc/resolv.conf
: >/etc/hostname
: >/etc/machine-id
printf 'PARTUUID=%s / ext4 rw,discard,errors=remount-ro,x-systemd.growfs 0 1\nLABEL=EFI /boot/efi vfat defaults 0 0\n' "$uuid" >/etc/fstab
printf 'GRUB_DISABLE_LINUX_UUID=true\nGRUB_DISABLE_LINUX_PARTUUID=\nGRUB_TIMEOUT=0\n' >/etc/default/grub.d/10_cloud.cfg
echo kernel.randomize_va_space=0 >/etc/sysctl.d/10-norandmaps.conf
cp -r /usr/lib/grub/i386-pc /boot/grub/
. /etc/default/grub
printf 'linux /vmlinuz root=PARTUUID=%s ro %s norandmaps\ninitrd /initrd.img\nboot\n' "$uuid" "$GRUB_CMDLINE_LINUX" >/boot/grub/grub.cfg
grub-mkimage -O i386-pc -p '(,gpt1)/boot/grub' -o /boot/grub/core.img biosdisk part_gpt ext2
END

system=linux-image-amd64,grub-cloud-amd64,init,udev,dbus,sudo,libpam-systemd,polkitd,apparmor,zstd,apt-utils,e2fsprogs,procps,iproute2
cloud=openssh-server,cloud-init,cloud-guest-utils,cloud-initramfs-growroot,unattended-upgrades,ca-certificates,psmisc,tcpdump
network=netplan.io,systemd-resolved,systemd-timesyncd,libnss-myhostname,netbase,iptables,iputils-ping
[ "$suite" = bookworm ] || network=$network,libnss-resolve
# The resolver of the image does not run while it is built, and its package would cut apt off.
mmdebstrap --quiet --variant=minbase --dpkgopt=force-unsafe-io --include="$system,$cloud,$network" \
  --customize-hook='rm -f "$1/etc/resolv.conf" && cp /etc/resolv.conf "$1/etc/"' \
  --customize-hook='copy-in setup.sh /' --customize-hook="chroot \"\$1\" sh /setup.sh $suite $uuid $packages" \
  "$suite" tree "$@"
mv tree/mirror mirror

truncate -s 3G disk.raw
sfdisk -q disk.raw <<END
label: gpt
disk.raw1: start=262144, size=6027264, uuid=$uuid
disk.raw14: start=2048, size=6144, type=21686148-6449-6E6F-744E-656564454649
disk.raw15: start=8192, size=253952, type=U
END
mkfs.vfat -F 16 -n EFI --offset 8192 disk.raw 126976 >/dev/null
mke2fs -q -F -t ext4 -O ^metadata_csum_seed -E offset=$((262144 * 512)),nodiscard -d tree disk.raw 3013632k
# As grub-install does it: the boot sector names sector 2048, and that one names the rest of core.img.
put() { dd of=disk.raw bs=1 seek="$1" conv=notrunc status=none; }
head -c 440 tree/boot/grub/i386-pc/boot.img | put 0
put $((2048 * 512)) <tree/boot/grub/core.img
perl -e 'print pack "Q<", 2048' | put 92
perl -e 'print pack "Q<", 2049' | put $((2048 * 512 + 500))
qemu-img convert -c -O qcow2 -o compat=1.1 disk.raw image.qcow2
