# Takes a program and its files. Succeeds if none has changed since the program started, or systemd reloaded it.
has_read_its_files() {
  program=$1; shift
  pid=$(pgrep -ox "$program") && age=$(ps -o etimes= -p "$pid") || return 1
  read_at=$(($(date +%s) - age))
  reloaded=$(TZ=UTC systemctl show -p ExecReload "$program" 2>/dev/null | sed -n 's/.*start_time=\[\([A-Z][^]]*\)\].*/\1/p')
  for seconds in $(echo "$reloaded" | grep . | date +%s -f -); do
    [ "$seconds" -le "$read_at" ] || read_at=$seconds
  done
  for file; do
    changed_at=$(stat -Lc %Y "$file") || return 1
    [ "$changed_at" -le $((read_at + 2)) ] || { echo "$file is newer than what $program has read."; return 1; }
  done
}
