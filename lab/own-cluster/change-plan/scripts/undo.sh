# shellcheck disable=SC2034,SC2154
choose_stage "${1:-}"
read_progress "$stage"
if [ "$progress" = none ]; then
  say "Stage $stage is not made, so there is nothing to undo."
  exit 0
fi
for later in $(stages_that_are -gt); do
  read_progress "$later"
  [ "$progress" = none ] || refuse "stage $later relies on stage $stage; first run sh undo.sh $later"
done
announce
"undo_needs_$stage"
mode=undo
"undo_$stage"
say "Stage $stage is undone."
