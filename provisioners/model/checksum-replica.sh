# Prints the size and the checksum of a replica that is in sync, and then the state of DRBD.
set -e; __isInSync__
read -r sectors </sys/block/drbd__minor__/size; echo "size $((512 * sectors))"
dd if="$(drbdadm sh-ll-dev __volume__)" bs=1M count=$((512 * sectors)) iflag=direct,count_bytes status=none | cksum
cat /proc/drbd
