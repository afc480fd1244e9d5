# Run this on a machine outside the cluster that reaches each server by its name with SSH, as root. For another user:
#   SSH='ssh -l admin' SUDO='sudo -n' sh apply.sh 1
# A stage for the clients also needs their names, e.g. CLIENTS='web1 web2'.
# Exit status: 0 done; 1 refused, nothing was changed; 2 failed, and undone; 3 stopped halfway.
# shellcheck disable=SC2086,SC2154,SC2317
set -u
SSH=${SSH:-ssh -l root}
SUDO=${SUDO:-}
newline='
'
sockets=$(mktemp -d /tmp/lab.XXXXXX)
options="-o ControlMaster=auto -o ControlPath=$sockets/%h -o ControlPersist=60"
options="$options -o ConnectTimeout=10 -o ServerAliveInterval=5 -o ServerAliveCountMax=3"
# What the script is doing: check, apply, undo or rescue.
mode=check

hang_up() {
  for socket in "$sockets"/*; do
    [ ! -S "$socket" ] || $SSH -o ControlPath="$socket" -O exit "${socket##*/}" 2>/dev/null
  done
  rm -rf "$sockets"
}
trap hang_up EXIT
trap 'stop "You have interrupted the script."' HUP INT TERM

# Runs the text $2 on the machine $1, and keeps what it prints in $output. A broken connection does not cut it short.
on() {
  # shellcheck disable=SC2016
  remote='PATH=$PATH:/usr/sbin:/sbin; text=$(cat); out=$(mktemp) || exit 1
timeout -k 5 900 sh -ec "$text" </dev/null >"$out" 2>&1; status=$?; tail -n 20 "$out"; rm -f "$out"; [ $status = 0 ]'
  output=$(printf '%s\n' "$2" | $SSH $options "$1" "$SUDO sh -c '$remote'" 2>&1)
  status=$?
  [ $status != 255 ] || [ "$mode" = rescue ] || stop "$1 cannot be reached: $output"
  return $status
}

# Sets $targets to the machines that $1 stands for. Fails unless exactly one server is active, if that matters.
find_targets() {
  case $1 in
  'every server') targets=$servers ;;
  'one server') targets=${servers%% *} ;;
  'every client')
    targets=${CLIENTS:-}
    [ -n "$targets" ] || { echo "Nothing was changed. hint: name the clients, e.g. CLIENTS='web1 web2'"; exit 1; }
    ;;
  'the active server' | 'the standby')
    active='' standby=''
    for host in $servers; do
      if on "$host" "ip -o address show to $address | grep ."; then active="$active $host"; else standby="$standby $host"; fi
    done
    output="the address is on:${active:- no server}"
    [ "$(echo $active | wc -w)" = 1 ] || return 1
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
  [ -z "$output" ] || printf '%s\n' "$output" | sed 's/^/    /'
}

# A condition: where, what, and what to do if it is not met. Its command is on standard input.
need() {
  if holds_on "$1" "$(cat)"; then echo "ok: $2"; return; fi
  echo "NOT MET on $machine: $2"
  show_output
  echo "Nothing was changed. hint: $3"
  exit 1
}

# A step: its number, where, how many seconds its check may take, and its title. Standard input has its command,
# the line '# check', and its check. Without that line, the command only checks.
step() {
  text=$(cat)
  command=${text%%"$newline# check$newline"*}
  check=${text#*"$newline# check$newline"}
  echo "$1 $4 ($2)"
  machine=$2
  if [ "$mode" = rescue ]; then
    for machine in $servers; do
      on "$machine" "$command" || echo "    failed on $machine"
      show_output
    done
  elif [ "$command" = "$text" ]; then
    within "$3" holds_on "$2" "$check" || failed "Check $1 ($4) has failed on $machine."
  else
    within 30 find_targets "$2" || all_are_standbys "$2" || failed "Step $1 ($4) has found no server."
    changed=''
    for machine in $targets; do
      if on "$machine" "$check"; then echo "    $machine needs no change"; continue; fi
      on "$machine" "$command" || failed "Step $1 ($4) has failed on $machine."
      changed="$changed $machine"
    done
    for machine in $changed; do
      within "$3" on "$machine" "$check" || failed "The check of step $1 ($4) has failed on $machine."
    done
  fi
}

failed() {
  echo "FAILED: $1"
  show_output
  [ "$mode" = apply ] || stop 'The undo has failed.'
  echo "Undoing stage $stage."
  mode=undo
  "undo_$stage"
  echo "Stage $stage has failed, and is undone."
  exit 2
}

# Ends the script when it can go neither forward nor back.
stop() {
  trap - HUP INT TERM
  echo "$1"
  if [ "$mode" = check ]; then
    echo 'Nothing was changed. hint: each name must work with ssh; see the top of this script'
    exit 1
  fi
  direction=$mode
  mode=rescue
  "rescue_$stage"
  echo "Stage $stage has stopped halfway. When every server can be reached, and the cause above is removed, run:"
  echo "    sh undo.sh $stage"
  [ "$direction" = undo ] || echo "or finish the stage with: sh apply.sh $stage"
  exit 3
}

has_begun() {
  "stage_$1"
  ! holds_on "$machines" "test ! -e $backup"
}

is_done() {
  "stage_$1"
  holds_on "$machines" "test -e $backup/done"
}

list_stages() {
  for number in $stages; do
    "stage_$number"
    echo "stage $number: $title"
  done
}

# Sets $stage to the argument of the script.
choose_stage() {
  for stage in $stages; do [ "$stage" != "$1" ] || return 0; done
  echo "There is no stage '$1'. hint: name one of these"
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
