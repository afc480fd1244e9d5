# Makes a snapshot (dm-snapshot) of a replica, which is removed when the shell exits. Temporary files are in memory,
# because the root file system may be full.
# shellcheck disable=SC2034,SC2086,SC2154 # $snapshot is for the commands that follow, and devices have no spaces.
set -e
name=lab-replica-$$; snapshot=/dev/mapper/$name; original=; changes=; file=
export TMPDIR=/dev/shm; folder=$(mktemp -d)
trap 'cd /; umount "$folder" 2>/dev/null || :; dmsetup remove --retry $name 2>/dev/null || :; for loop in $original $changes; do losetup -d $loop; done; rm -f "$file"; rmdir "$folder"' EXIT
original=$(losetup -f --show -r __image__)
# Room for the changes that mounting the snapshot makes, mainly by replaying the journal.
file=$(mktemp)
truncate -s 64M "$file"
changes=$(losetup -f --show "$file")
rm "$file"
dmsetup create $name --table "0 $(blockdev --getsz $original) snapshot $original $changes N 8"
