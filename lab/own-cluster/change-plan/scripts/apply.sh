# shellcheck disable=SC2034,SC2154
check_conditions() {
  needs_0
  for number in "$@"; do "needs_$number"; done
}

if [ $# = 0 ]; then
  stage=0
  open=''
  for each in $stages; do
    "stage_$each"
    say "Stage $each: $title$newline$("effects_$each" | sed 's/^/    /')"
  done
  for each in $(stages_that_are -gt); do
    read_progress "$each"
    [ "$progress" = 'done' ] || open="$open $each"
    [ "$progress" != half ] || is_half_done=$each
  done
  # shellcheck disable=SC2086
  check_conditions $open
  say "Nothing was changed. To make a stage, name it: sh apply.sh ${stages%% *}"
  exit 0
fi

choose_stage "$1"
read_progress "$stage"
if [ "$progress" = 'done' ]; then
  say "Stage $stage is done already."
  exit 0
elif [ "$progress" = half ]; then
  is_half_done=$stage
  say "Stage $stage has begun earlier. The steps that are done are skipped."
fi
for earlier in $(stages_that_are -lt); do
  read_progress "$earlier"
  [ "$progress" = 'done' ] || refuse "stage $earlier is not done; first run sh apply.sh $earlier"
done
# The answer may take a while, so the conditions come after it.
announce
# shellcheck disable=SC2046
check_conditions "$stage" $(stages_that_are -gt)
mode=apply
"apply_$stage"
say "Stage $stage is done. To take it back: sh undo.sh $stage"
