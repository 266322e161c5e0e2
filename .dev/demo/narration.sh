# shellcheck shell=bash
# How the demo talks: a sentence, a command, and then what the command prints.

bold=
dim=
plain=
if [ -t 1 ] && [ -z "${NO_COLOR:-}" ]; then
  bold=$'\e[1m'
  dim=$'\e[2m'
  plain=$'\e[0m'
fi

# Prints a paragraph that fits 80 columns.
say() {
  printf '\n%s%s%s\n' "$dim" "$(fmt --width 78 --goal 78 <<<"$*")" "$plain"
}

# Prints a command line.
show() {
  local word
  local line=
  for word in "$@"; do
    case $word in
      '&') ;;
      *[[:cntrl:]]*) printf -v word %q "$word" ;;
      '' | *[!A-Za-z0-9_./@:,=+-]*) word="'${word//\'/\'\\\'\'}'" ;;
    esac
    line+=" $word"
  done
  printf '%s$%s%s\n' "$bold" "$line" "$plain"
}

run() {
  show "$@"
  "$@"
}

# Prints a row of the closing table.
result() {
  printf '  %-24s%s%s%s\n' "$1" "$bold" "$2" "$plain"
}

fail() {
  echo "error: $*" >&2
  exit 1
}
