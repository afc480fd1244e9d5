# Programs such as nft load their kernel module, so a question first asks whether the kernel already has it.
# in_kernel <module> <one of its symbols> is true if the module is loaded or built in. If that cannot be
# found out, the question fails.
in_kernel() {
  if [ -d "/sys/module/$1" ]; then return 0; fi
  # A module that is built in has no folder there, unless it has parameters.
  built_in="/lib/modules/$(uname -r)/modules.builtin"
  if [ -d /sys/module ] && [ -r "$built_in" ]; then
    grep -q "/$(echo "$1" | tr _ .)\.ko" "$built_in"
  else
    grep -qsw "$2" /proc/kallsyms
  fi
  case $? in
    0) return 0 ;;
    1) return 1 ;;
  esac
  echo "the kernel does not show whether it has $1" >&2
  exit 1
}
