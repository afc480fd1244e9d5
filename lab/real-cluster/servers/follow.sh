# shellcheck shell=bash
# Follows the journal and lab's monitors on a server of a real cluster, and tells the time. It only reads, and
# everything ends with its input. bash must have read all of this before lab sends anything else.
#
# Arguments: the id of the boot and the cursor of the last entry that lab has (both may be empty), and then
# the commands of the monitors. The first line is "lab-ready <boot id> <seconds since the boot> <time in ms>".
# A monitor that fails prints "lab-complaint <its number> <why>". The journal has the number 0.

now_ms() {
  local now=${EPOCHREALTIME:-$(date +%s.%6N)}
  local micros=${now#*.}
  printf '\n%s %s%s.%s\n' "$1" "${now%.*}" "${micros:0:3}" "${micros:3}"
}

# Each entry is written at once, so that it does not mix with the lines of the monitors.
entries() {
  exec stdbuf -oL journalctl --quiet --output json "$@"
}

complain() {
  local line
  while read -r line; do printf '\nlab-complaint %s %s\n' "$1" "${line:0:200}"; done
}

follow_journal() {
  if [ -z "$known_boot" ] || { [ "$known_boot" = "$boot" ] && [ -z "$cursor" ]; }; then
    entries --system --follow --lines 1
  elif [ "$known_boot" = "$boot" ]; then
    entries --system --follow --no-tail --after-cursor "$cursor"
  else
    entries --system --follow --no-tail --boot
  fi
}

main() {
  export LC_ALL=C PATH="$PATH:/usr/sbin:/sbin"
  cd / || exit
  known_boot=$1 cursor=$2
  shift 2
  read -r boot </proc/sys/kernel/random/boot_id
  boot=${boot//-/}
  read -r uptime _ </proc/uptime
  now_ms "lab-ready $boot $uptime"
  # The writing end of each pipe stays open until this shell ends, even by SIGKILL.
  # shellcheck disable=SC2034
  exec {input}> >(
    if [ -n "$known_boot" ] && [ "$known_boot" != "$boot" ]; then
      (entries --system --lines 2000 "_BOOT_ID=$known_boot") </dev/null
    fi
    follow_journal </dev/null 2> >(complain 0) &
    cat >/dev/null
    kill $!
  )
  number=0
  for monitor; do
    number=$((number + 1))
    # shellcheck disable=SC2034
    exec {input}> >({ sh -c "$monitor" || echo "it ended with status $?" >&2; } 2> >(complain "$number"))
  done
  # lab asks every second, so a minute of silence means that the connection is dead.
  while read -r -t 60 _; do now_ms lab-clock; done
  exit 0
}

main "$@"
