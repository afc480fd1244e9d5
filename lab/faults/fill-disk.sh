# Allocates ever smaller pieces of a file, until not even one block of 4 KiB is free.
mountpoint __mountPoint__ >&2
at=0; piece=67108864
while [ $piece -ge 4096 ]; do
  if fallocate -o $at -l $piece __file__ 2>/dev/null; then at=$((at + piece)); else piece=$((piece / 2)); fi
done
