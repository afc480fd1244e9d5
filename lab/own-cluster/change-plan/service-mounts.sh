# Sets $mounts to the mount points in /etc/fstab whose server is the service address.
# shellcheck disable=SC2034
mounts=$(findmnt --fstab -rn -t nfs,nfs4 -o SOURCE,TARGET | while read -r source target; do
  if getent ahostsv4 "${source%%:*}" | grep -qwF '__address__'; then echo "$target"; fi
done)
