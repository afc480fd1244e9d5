# Runs a command in the folder $1. The caller has made namespaces without a network. The folder is read-only, nothing of the host
# but three devices is visible, and the command has no capabilities.
set -e
root=$1
shift
mount --bind "$root" "$root"
for folder in dev run tmp var; do mount -t tmpfs -o size=256m tmpfs "$root/$folder"; done
for device in null zero urandom; do
  : >"$root/dev/$device"
  mount --bind "/dev/$device" "$root/dev/$device"
done
mkdir -p "$root/var/log/crmsh" "$root/var/cache/crm" "$root/var/lib/drbd" "$root/var/lib/corosync" \
  "$root/var/lib/pacemaker/cib" "$root/var/tmp" "$root/var/run" "$root/dev/shm"
mount -o remount,bind,ro "$root"
exec chroot "$root" env -i PATH=/usr/sbin:/usr/bin:/sbin:/bin HOME=/tmp USER=root LC_ALL=C.UTF-8 OCF_ROOT=/usr/lib/ocf \
  setpriv --no-new-privs --bounding-set -all --inh-caps -all "$@"
