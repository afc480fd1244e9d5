# What follows is the same in every plan.
# shellcheck disable=SC2034,SC2086,SC2154,SC2317
set -u
SSH=${SSH:-ssh -l root}
SUDO=${SUDO:-}
LOG=${LOG:-$(dirname "$0")/change.log}
newline='
'
options='-o ControlMaster=auto -o ControlPersist=60 -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3'
# What the script is doing: check, apply, undo or rescue.
mode=check
# Set if the stage has begun earlier, and is not done.
is_half_done=''

log() { printf '%s %s\n' "$(date '+%F %T')" "$1" >>"$LOG"; }

# The script must go on if nobody reads its output any more.
trap '' PIPE
say() {
  log "$1"
  printf '%s\n' "$1" 2>/dev/null || printf '%s\n' "$1" >&2 || true
}

(umask 077 && log "sh $0 $*") || { echo "Nothing was changed. hint: name a file for the log, e.g. LOG=~/change.log"; exit 1; }
sockets=$(mktemp -d /tmp/lab.XXXXXX) || exit 1
# The steps get their commands on standard input.
if [ -t 0 ]; then exec 3<&0; else exec 3</dev/null; fi

report_long_steps() {
  while said=$(grep -cv '^[-0-9]* [:0-9]* > ' "$LOG") && sleep 30 >/dev/null 2>&1 && kill -0 $$ 2>/dev/null; do
    [ "$said" != "$(grep -cv '^[-0-9]* [:0-9]* > ' "$LOG")" ] || [ -e "$sockets/.asking" ] || say '    still working'
  done
}
report_long_steps 3<&- &
reporter=$!

hang_up() {
  kill $reporter 2>/dev/null
  for socket in "$sockets"/*; do
    [ ! -S "$socket" ] || $SSH -o ControlPath="$socket" -O exit "${socket##*/}" 2>/dev/null
  done
  rm -rf "$sockets"
}
trap hang_up EXIT
trap '[ "$mode" != check ] || refuse "run it again"; stop "You have interrupted the script."' HUP INT TERM

# Succeeds unless somebody at a terminal says no.
may_go_on() {
  [ -t 3 ] || return 0
  : >"$sockets/.asking"
  printf '%s [yes/no] ' "$1" >&2
  read -r reply <&3 || reply=''
  rm "$sockets/.asking"
  log "$1 $reply"
  [ "$reply" = yes ] || [ "$reply" = y ]
}

# Runs the text $2 on the machine $1, and keeps what it prints in $output. A broken connection does not cut it short.
# If the text cannot be run there, the script stops, so that this is never taken for an answer.
on() {
  # shellcheck disable=SC2016
  remote='PATH=$PATH:/usr/sbin:/sbin; text=$(cat); out=$(mktemp) || exit 1
timeout -k 5 900 sh -ec "$text" </dev/null >"$out" 2>&1; status=$?; tail -n 20 "$out"; rm -f "$out"; echo lab-status:$status'
  answer=$(printf '%s\n{\n%s\n}\n' "$(server_functions)" "$2" |
    $SSH $options -o ControlPath="$sockets/$1" "$1" "$SUDO sh -c '$remote'" 2>&1 3<&-)
  output=$(printf '%s' "${answer%lab-status:*}")
  [ -z "$output" ] || printf '%s\n' "$output" | while IFS= read -r line; do log "> $1: $line"; done
  case $answer in
  *lab-status:[0-9]*) status=${answer##*lab-status:} ;;
  *) [ "$mode" = rescue ] || stop "$1 cannot be reached: $output"; return 1 ;;
  esac
  status=${status%%[!0-9]*}
  [ "$status" = 0 ]
}

# Sets $targets to the machines that $1 stands for. Fails unless exactly one server is active, if that matters.
find_targets() {
  case $1 in
  'every server') targets=$servers ;;
  'one server')
    [ -z "${chosen:-}" ] || { targets=$chosen; return; }
    # The cluster may be stopped on the first.
    for chosen in $servers ${servers%% *}; do ! on "$chosen" 'cibadmin --query >/dev/null' || break; done
    targets=$chosen
    ;;
  'every client')
    targets=${CLIENTS:-}
    [ -n "$targets" ] || refuse "name the clients, e.g. CLIENTS='web1 web2'"
    ;;
  'the active server' | 'the standby')
    active='' standby=''
    for host in $servers; do
      if on "$host" "found=\$(ip -o address show to $address) || exit 2; test -n \"\$found\""; then active="$active $host"
      elif [ "$status" = 1 ]; then standby="$standby $host"
      else stop "The addresses of $host cannot be read: $output"; fi
    done
    output="the address is on:${active:- no server}"
    [ "$(echo $active | wc -w)" -eq 1 ] || return 1
    if [ "$1" = 'the standby' ]; then targets=$standby; else targets=$active; fi
    ;;
  *) targets=$(echo "$1" | tr -d ,) ;;
  esac
}

# An undo must also work if the service runs nowhere.
all_are_standbys() {
  [ "$mode" = undo ] && [ -z "$active" ] || return 1
  if [ "$1" = 'the standby' ]; then targets=$standby; else targets=''; fi
}

# Succeeds if the text $2 succeeds on all machines of $1.
holds_on() {
  machine=$1
  find_targets "$1" || return 1
  for machine in $targets; do on "$machine" "$2" || return 1; done
}

# Repeats a command until it succeeds, for at most $1 seconds.
within() {
  end=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt $end ] || return 1
    sleep 2
  done
}

show_output() {
  [ -z "$output" ] || say "$(printf '%s\n' "$output" | sed 's/^/    /')"
}

refuse() {
  say "Nothing was changed. hint: $1"
  exit 1
}

# A condition: where, what, and what to do if it is not met. Its command is on standard input.
need() {
  if holds_on "$1" "$(cat)"; then say "ok: $2"; return; fi
  say "NOT MET on $machine: $2"
  show_output
  [ "$mode" = check ] || stop "The stage cannot be undone. hint: $3"
  # The usual repair could start a server with other settings than its peer has.
  [ -z "$is_half_done" ] || refuse "stage $is_half_done is half done; first take it back with: sh undo.sh $is_half_done"
  refuse "$3"
}

# A step: its number, where, how many seconds its check may take, and its title. Standard input has its command,
# the line '# check', and its check. Without that line, the command only checks. With 'warn' or 'ask' as a fifth
# argument, the script can go on although that fails.
step() {
  text=$(cat)
  command=${text%%"$newline# check$newline"*}
  check=${text#*"$newline# check$newline"}
  say "$1 $4 ($2)"
  machine=$2
  if [ "$mode" = rescue ]; then
    for machine in $servers; do
      on "$machine" "$command" || say "    failed on $machine"
      show_output
    done
  elif [ "$command" != "$text" ]; then
    change "$@"
  elif ! within "$3" holds_on "$2" "$check"; then
    [ $# -gt 4 ] || failed "Step $1 ($4) has failed on $machine."
    say "WARNING: this does not hold on $machine."
    show_output
    [ "$5" = warn ] || may_go_on 'Go on?' || stop 'You have stopped the script.'
  fi
}

change() {
  within 30 find_targets "$2" || all_are_standbys "$2" || failed "Step $1 ($4) has found no server."
  "stage_$stage"
  noting="note() { note_files $backup $files; }; trap note EXIT"
  changed=''
  for machine in $targets; do
    if on "$machine" "$check"; then say "    $machine needs no change"; continue; fi
    on "$machine" "$noting$newline$command" || failed "Step $1 ($4) has failed on $machine."
    changed="$changed $machine"
  done
  for machine in $changed; do
    within "$3" on "$machine" "$check" || failed "The check of step $1 ($4) has failed on $machine."
  done
}

failed() {
  say "FAILED: $1"
  show_output
  [ "$mode" = apply ] || stop 'The undo has failed.'
  say "Undoing stage $stage."
  mode=undo
  "undo_needs_$stage"
  "undo_$stage"
  say "Stage $stage has failed, and is undone."
  exit 2
}

# Ends the script when it can go neither forward nor back.
stop() {
  trap - HUP INT TERM
  say "$1"
  [ "$mode" != check ] || refuse 'each name must work with SSH and SUDO, without a password; see the top of this script'
  direction=$mode
  mode=rescue
  "rescue_$stage"
  say "Stage $stage has stopped halfway. When every server can be reached, and the cause above is removed, run:"
  say "    sh undo.sh $stage"
  [ "$direction" = undo ] || say "or finish the stage with: sh apply.sh $stage"
  exit 3
}

# Sets $progress to how far stage $1 is: none, half or done.
read_progress() {
  "stage_$1"
  find_targets "$machines"
  found=''
  for machine in $targets; do
    on "$machine" "[ -e $backup ] || exit 10; cd $backup; [ -e done ] || exit 11"
    case $status in
    0) here='done' ;;
    10) here=none ;;
    11) here=half ;;
    *) stop "$backup cannot be read on $machine: $output" ;;
    esac
    if [ "${found:-$here}" = $here ]; then found=$here; else found=half; fi
  done
  progress=$found
}

# Prints what stage $stage or its undo costs, and asks before a restart.
announce() {
  "stage_$stage"
  say "$("effects_$stage")"
  [ -z "$restarts" ] || may_go_on 'Go on?' || refuse 'run it again when your clients can wait'
}

list_stages() {
  for number in $stages; do
    "stage_$number"
    say "stage $number: $title"
  done
}

# Sets $stage to the argument of the script.
choose_stage() {
  for stage in $stages; do [ "$stage" != "$1" ] || return 0; done
  say "There is no stage '$1'. hint: name one of these"
  list_stages
  exit 1
}

# The stages for the servers that come before (-lt) or after (-gt) this one.
stages_that_are() {
  for number in $stages; do
    "stage_$number"
    if test "$number" "$1" "$stage" && [ "$machines" = 'every server' ]; then echo "$number"; fi
  done
}
