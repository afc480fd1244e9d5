# shellcheck disable=SC2034,SC2154
check_conditions() {
  needs_0
  for number in "$@"; do "needs_$number"; done
}

if [ $# = 0 ]; then
  list_stages
  stage=0
  open=''
  for each in $(stages_that_are -gt); do has_begun "$each" || open="$open $each"; done
  # shellcheck disable=SC2086
  check_conditions $open
  echo "Nothing was changed. To make a stage, name it: sh apply.sh ${stages%% *}"
  exit 0
fi

choose_stage "$1"
if is_done "$stage"; then
  echo "Stage $stage is done already."
  exit 0
fi
for earlier in $(stages_that_are -lt); do
  is_done "$earlier" && continue
  echo "Stage $earlier is not done. Nothing was changed. hint: first run sh apply.sh $earlier"
  exit 1
done
if has_begun "$stage"; then
  echo "Stage $stage has begun earlier. The steps that are done are skipped."
else
  # shellcheck disable=SC2046
  check_conditions "$stage" $(stages_that_are -gt)
fi
mode=apply
"apply_$stage"
echo "Stage $stage is done. To take it back: sh undo.sh $stage"
