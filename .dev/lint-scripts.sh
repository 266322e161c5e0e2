#!/usr/bin/env bash
# Checks shell scripts with ShellCheck, Python with Ruff, and the JavaScript of tests with Biome. `make lint` runs it.
# It takes all such files of the current checkout, except those that .dev/unlinted.txt lists.
set -euo pipefail
dev=$(realpath "$(dirname "$0")")

shell=()
python=()
javascript=()
while IFS= read -r -d '' file; do
  [ -f "$file" ] || continue
  first_line=
  [ ! -x "$file" ] || read -r first_line <"$file" || true

  case "$file $first_line" in
    *.sh\ * | *'#!'*[/\ ]bash* | *'#!'*[/\ ]sh*) shell+=("$file") ;;
    *.py\ * | *'#!'*python*) python+=("$file") ;;
    tests/*.js\ * | tests/*.mjs\ *) javascript+=("$file") ;;
  esac
done < <(git ls-files -z --cached --others --exclude-standard | grep -z -v -x -F -f "$dev/unlinted.txt")
# This fails if git could not list the files.
wait $!

status=0
if [ ${#shell[@]} -gt 0 ]; then
  shellcheck --external-sources "${shell[@]}" || status=1
fi
if [ ${#python[@]} -gt 0 ]; then
  ruff=$("$dev/servers.sh" install ruff)/bin/ruff
  "$ruff" check --quiet --no-cache --isolated --line-length 132 --select E,F,W,B,I,UP,ANN "${python[@]}" || status=1
fi
if [ ${#javascript[@]} -gt 0 ]; then
  "$dev/../tests/browser/node_modules/.bin/biome" lint --error-on-warnings "${javascript[@]}" || status=1
fi
exit "$status"
