is_adjusted() {
  [ $# != 0 ] || return 0
  pending=$(drbdadm --dry-run adjust "$@") && ! echo "$pending" | grep .
}

# Prints those of these resources that have their disk, and are not disconnected on purpose or by a split brain.
working_replicas() {
  for name; do
    case $(drbdadm cstate "$name" 2>/dev/null)/$(drbdadm dstate "$name" 2>/dev/null) in
    /* | Unconfigured/* | StandAlone/* | */Diskless/*) ;;
    *) echo "$name" ;;
    esac
  done
}
