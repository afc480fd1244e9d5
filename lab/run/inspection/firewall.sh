# Prints the rules of nftables and of legacy iptables, and fails if any of them cannot be read. It needs in-kernel.sh.

# Arguments: the family, and the program. If the kernel has no table of that family, no program is needed.
legacy_rules() {
  tables="/proc/net/$1_tables_names"
  [ -e "$tables" ] || return 0
  names=$(cat "$tables") || return
  [ -n "$names" ] || return 0
  echo "legacy $1"
  if command -v "$2-legacy-save" >/dev/null; then
    "$2-legacy-save"
  elif "$2" --version | grep -q nf_tables; then
    echo "the kernel has tables of $2-legacy, but $2-legacy-save is not installed" >&2
    return 1
  else
    "$2-save"
  fi
}

# iptables-save is no substitute for nft, because it leaves out the tables that are not its own.
if in_kernel nf_tables nft_do_chain; then nft -s list ruleset || exit; fi
legacy_rules ip iptables && legacy_rules ip6 ip6tables
