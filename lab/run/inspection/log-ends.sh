# Prints the end of each file whose path is on the standard input, as "<size> <time of change> <time zone> <base64> <path>".
# For a file that cannot be read, it prints "unreadable <path>".
most_bytes=__maxBytes__
while IFS= read -r file; do
  if [ ! -f "$file" ] || [ ! -r "$file" ] || ! facts=$(stat -L -c '%s %.3Y' -- "$file"); then
    printf 'unreadable %s\n' "$file"
    continue
  fi
  size=${facts% *}
  start=$((size > most_bytes ? size - most_bytes : 0))
  end=$(tail -c "+$((start + 1))" -- "$file" | head -c "$((size - start))" | base64 -w 0)
  printf '%s %s %s %s\n' "$facts" "$(date +%z)" "$end" "$file"
done
