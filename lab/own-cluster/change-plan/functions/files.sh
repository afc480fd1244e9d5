# The backup of a stage. Each function takes its folder first, and then files.
state_of() {
  if [ -e "$1" ]; then echo "$(stat -Lc %a:%u:%g "$1") $(sha256sum <"$1")"; else echo absent; fi
}

back_up() {
  backup=$1; shift
  (umask 077 && mkdir -p "$backup")
  for file; do
    [ -e "$file" ] || continue
    mkdir -p "$(dirname "$backup$file")"
    cp -pL "$file" "$backup$file"
  done
}

has_begun() { test -e "$1/saved"; }

# Notes how the stage has left the files, so that a later change by somebody else shows.
note_files() {
  has_begun "$1" || return 0
  backup=$1; shift
  for file; do echo "$(state_of "$file") $file"; done >"$backup/noted"
}

are_original() {
  has_begun "$1" || return 0
  backup=$1; shift
  for file; do [ "$(state_of "$file")" = "$(state_of "$backup$file")" ] || return 1; done
}

are_edited() { ! are_original "$@"; }

are_ours() {
  folder=$1; shift
  for name; do
    are_original "$folder" "$name" || grep -qsxF "$(state_of "$name") $name" "$folder/noted" ||
      { echo "Somebody else has changed $name."; return 1; }
  done
}

# Removes the files that did not exist. A program may be running from one. The first copy keeps the label of SELinux.
restore() {
  has_begun "$1" || return 0
  backup=$1; shift
  for file; do
    [ -e "$backup$file" ] || { rm -f "$file"; continue; }
    real=$(readlink -f "$file")
    [ ! -e "$real" ] || cp -a "$real" "$real.lab"
    cp -p "$backup$file" "$real.lab"
    mv "$real.lab" "$real"
  done
}

# Takes the start of the names of this plan's backups.
no_other_plan_is_half_done() {
  for saved in "$(dirname "$1")"/lab-*/saved; do
    case $saved in "$1"* | *.undone-*) continue ;; esac
    [ ! -e "$saved" ] || [ -e "${saved%/*}/done" ] || { echo "${saved%/*} is half done."; return 1; }
  done
}

has_programs() {
  for program; do command -v "$program" >/dev/null || { echo "$program is missing."; return 1; }; done
}
