# shellcheck disable=SC2034,SC2154
choose_stage "${1:-}"
if ! has_begun "$stage"; then
  echo "Stage $stage is not made, so there is nothing to undo."
  exit 0
fi
for later in $(stages_that_are -gt); do
  has_begun "$later" || continue
  echo "Stage $later relies on stage $stage. Nothing was changed. hint: first run sh undo.sh $later"
  exit 1
done
"undo_needs_$stage"
mode=undo
"undo_$stage"
echo "Stage $stage is undone."
