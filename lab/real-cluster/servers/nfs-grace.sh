# shellcheck shell=bash
# Prints each change of the grace period of NFSv4, as lab/software/nfs/nfs-grace.pl does, on a server that may
# lack Perl. It ends with its input.
state() {
  local threads=0 over=
  {
    read -r threads </proc/fs/nfsd/threads
    if [ "${threads:-0}" -gt 0 ]; then read -r over </proc/fs/nfsd/v4_end_grace; fi
  } 2>/dev/null
  # Linux has had this file since 3.17.
  if [ "${threads:-0}" -gt 0 ] && [ ! -e /proc/fs/nfsd/v4_end_grace ]; then
    echo 'this kernel has no v4_end_grace' >&2
    exit 1
  fi
  case $over in Y) now=over ;; N) now=runs ;; *) now=none ;; esac
}

state
last=$now
# A status above 128 means that the time has run out.
while read -r -t __everySeconds__ _ || [ $? -gt 128 ]; do
  state
  [ "$now" = "$last" ] || echo "$(date -u +%Y-%m-%dT%H:%M:%S.%6NZ) grace $now"
  last=$now
done
