# Succeeds if a reload of Corosync would change nothing. It names the options that differ, but not their values.
corosync_runs_as_its_file() {
  running=$(corosync-cmapctl) || return 1
  echo "$running" | awk '
    FILENAME == "-" { key = $1; sub(/^[^=]*= ?/, ""); running[key] = $0; next }
    { gsub(/^[ \t]+|[ \t\r]+$/, "") }
    /^(#|$)/ { next }
    /[{]$/ {
      sub(/[ \t]*[{]$/, "")
      name = depth ? section[depth] "." $0 : $0
      section[++depth] = name == "nodelist.node" ? name "." nodes++ : name
      next
    }
    /^[}]/ {
      if (section[depth--] != "totem.interface") next
      for (name in ofLink) written["totem.interface." link + 0 "." name] = ofLink[name]
      split("", ofLink); link = 0
      next
    }
    {
      name = $0; sub(/[ \t]*:.*/, "", name); sub(/^[^:]*:[ \t]*/, "")
      if (section[depth] != "totem.interface") written[section[depth] "." name] = $0
      else if (name ~ /^(link|ring)number$/) link = $0
      else ofLink[name] = $0
    }
    END {
      for (key in written)
        if (key ~ /^(totem|quorum|nodelist)[.]/ && key != "totem.key" && !(key in running && running[key] == written[key]))
          differs[key]
      for (key in running)
        if (key ~ /^(nodelist.*_addr|quorum[.](two_node|wait_for_all|last_man_standing|auto_tie_breaker|device[.]model)|totem[.](token|consensus|token_coefficient))$/ && !(key in written))
          differs[key]
      for (key in differs) { print key " differs."; bad = 1 }
      exit bad
    }' - "$1"
}

running_option() { corosync-cmapctl -g "$1" 2>/dev/null | sed -n 's/.* = //p'; }

config_version_in() { sed -n 's/^\s*config_version:\s*\([0-9]*\).*/\1/p' "$1"; }

# Takes the backup of the file. A server on which Corosync is down assumes that the others run the edited one.
cluster_config_version() { running_option totem.config_version | grep . || echo $(($(config_version_in "$1") + 1)); }
