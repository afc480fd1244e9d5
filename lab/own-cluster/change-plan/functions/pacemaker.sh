# Questions to Pacemaker. Each fails if it gets no answer.
cib_has() { cibadmin --query --xpath "$1" >/dev/null 2>&1; }

cib_lacks() { cibadmin --query --xpath "/cib/configuration[not($1)]/crm_config" >/dev/null 2>&1; }

# Pacemaker reads TruE as true, and nobody else writes it so. That tells the plan's maintenance mode from any other.
in_our_maintenance() { cib_has '//crm_config/*/nvpair[@name="maintenance-mode"][@value="TruE"]'; }

not_in_our_maintenance() { cib_lacks '//crm_config/*/nvpair[@name="maintenance-mode"][@value="TruE"]'; }

# Without an answer, it ends the whole command, which would otherwise overwrite somebody else's mode.
maintenance_mode() {
  properties=$(cibadmin --query --scope crm_config) || exit 1
  echo "$properties" | grep -Ei 'name="maintenance-mode"' | grep -Eiq 'value="(true|on|yes|y|1)"'
}

# Runs a command on a copy of the CIB, in which the plan's maintenance mode has ended.
after_maintenance() (
  copy=$(mktemp) || exit 1
  trap 'rm -f "$copy"' EXIT
  cib=$(cibadmin --query) || exit 1
  printf '%s\n' "$cib" | sed '/name="maintenance-mode"/s/value="TruE"/value="false"/' >"$copy"
  CIB_file=$copy "$@"
)

cluster_status() { after_maintenance crm_mon --output-as=xml 2>/dev/null || after_maintenance crm_mon --as-xml; }

# Takes the resources that must run. A server that only votes may be in standby.
is_healthy() {
  status=$(cluster_status) || return 1
  if echo "$status" | grep -q 'maintenance.mode="true"'; then echo 'Somebody else has set maintenance mode.'; return 1; fi
  troubles='online="false"|(maintenance|unclean|pending|failed)="true"|with_quorum="false"|<failure '
  if echo "$status" | grep -E "$troubles"; then return 1; fi
  [ "$(echo "$status" | grep -c '<node .* standby="false"')" -ge 2 ] || { echo 'No server can take over.'; return 1; }
  for id; do
    echo "$status" | grep -Eq "<resource id=\"${id}[:\"].* active=\"true\".* managed=\"true\"" ||
      { echo "$id does not run, or is not managed."; return 1; }
  done
}

# Prints the resources whose id, type or class is among the arguments.
resources_of() {
  resources=$(cibadmin --query --scope resources) || return 1
  for word; do
    echo "$resources" | grep '<primitive ' | grep -F -e " id=\"$word\"" -e " type=\"$word\"" -e " class=\"$word\"" |
      sed 's/.* id="\([^"]*\)".*/\1/'
  done | sort -u
}

# Prints how the monitors of these resources end on this server: 0 and 8 mean running, and 7 means stopped.
monitor_answers() {
  node=$(crm_node --name 2>/dev/null || uname -n)
  cib_has "//node_state[@uname=\"$node\"]" || { echo "Pacemaker does not answer, or has no node $node."; return 1; }
  ids=$(resources_of "$@") && status=$(cluster_status) || return 1
  for id in $ids; do
    answer=0 place=elsewhere
    if echo "$status" | sed -n "/<resource id=\"${id}[:\"].*[^/]>\$/,/<\/resource>/p" | grep -qF "<node name=\"$node\""; then
      place=here
    # A server on which it could never run may lack its agent.
    elif cib_lacks "//node_state[@uname=\"$node\"]//lrm_resource[@id=\"$id\"]/*[@rc-code=0 or @rc-code=7]"; then
      continue
    fi
    if cib_lacks "//primitive[@id=\"$id\"][@class=\"stonith\"]"; then
      crm_resource --force-check --resource "$id" >/dev/null 2>&1 || answer=$?
    elif [ $place = here ]; then
      stonith_admin --query "$id" >/dev/null 2>&1 || answer=1
    fi
    echo "$id belongs $place, and its monitor answers $answer"
  done
}

answer_monitors() {
  answers=$(monitor_answers "$@") || { echo "$answers"; return 1; }
  ! echo "$answers" | grep -Ev '^$|here, .* [08]$|elsewhere, .* 7$'
}

# An agent that cannot run at all cannot stop its resource either, and Pacemaker would fence the server.
agents_can_run() {
  pgrep -x pacemakerd >/dev/null || cib_has /cib/configuration/crm_config || return 0
  answers=$(monitor_answers "$@") || { echo "$answers"; return 1; }
  ! echo "$answers" | grep -E 'belongs here, .* [2-6]$'
}

# Succeeds if Pacemaker would do no more than start or restart these resources where they are. Fence devices may move.
would_only_restart() {
  timeout 300 crm_resource --wait || return 1
  forecast=$(after_maintenance crm_simulate --run --live-check) && devices=$(resources_of stonith) || return 1
  echo "$forecast" | grep -q '^Transition Summary' || { echo "crm_simulate has no summary: $forecast"; return 1; }
  echo "$forecast" | awk -v named=" $* " -v devices=" $(echo "$devices" | tr '\n' ' ')" '
    /^Transition Summary/ { begun = 1; next }
    !begun || NF == 0 { next }
    { id = $3; sub(/:[0-9]+$/, "", id) }
    $2 ~ /^(Start|Restart|Reload)$/ && index(named, " " id " ") { next }
    $2 ~ /^(Start|Restart|Reload|Move)$/ && index(devices, " " id " ") { next }
    { $1 = "Pacemaker would also do this:"; print; more = 1 }
    END { exit more }'
}

# A failed start would keep a resource from its server.
clear_failures() {
  ids=$(resources_of "$@") || return 1
  for id in $ids; do
    cib_lacks "//status//nvpair[starts-with(@name, \"fail-count-$id#\") or @name=\"fail-count-$id\"]" ||
      crm_resource --cleanup --resource "$id" || return 1
  done
}
