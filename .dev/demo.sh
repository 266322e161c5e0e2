#!/usr/bin/env bash
# Uploads, lists and plays a video, and prints each command.
#
#   .dev/demo.sh [FILE]    FILE is any video; default: a generated 20 s clip
#
# Runs in a temporary folder. `make demo` builds the programs first.
set -euo pipefail

film=${1:-}
[ -z "$film" ] || film=$(realpath -e -- "$film")
cd "$(dirname "$0")/.."
programs=$(realpath -m -- "${CARGO_TARGET_DIR:-target}/debug")
for program in vsd vsctl vsplay; do
  [ -x "$programs/$program" ] || { echo "$program is not built yet; type: make demo" >&2; exit 1; }
done
export PATH="$programs:$PATH"

scratch=$(mktemp -d)
cd "$scratch"
daemon=
clean_up() {
  local status=$?
  trap - EXIT
  if [ -n "$daemon" ]; then
    kill -TERM "$daemon" 2>/dev/null || true
    wait "$daemon" 2>/dev/null || true
  fi
  cd /
  rm -rf -- "$scratch"
  [ "$status" != 130 ] || echo "The demo was interrupted. Its library is removed, so there is nothing to resume." >&2
  exit "$status"
}
trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM

# Keep the user's library, contexts and unfinished uploads out of the demo.
unset "${!VSCTL_@}" "${!VSPLAY_@}" "${!VSD_@}"
export XDG_CONFIG_HOME="$scratch/config" XDG_STATE_HOME="$scratch/state"
# The library is created under TMPDIR.
export TMPDIR="$scratch"

if [ -t 1 ]; then bold=$'\e[1m' dim=$'\e[2m' plain=$'\e[0m'; else bold='' dim='' plain=''; fi

say() { printf '\n%s%s%s\n' "$dim" "$*" "$plain"; }

# Prints a command line.
show() {
  local word line=
  for word in "$@"; do
    case $word in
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

if [ -z "$film" ]; then
  film=deep-zoom.mp4
  say "A clip to play with, 20 seconds:"
  run ffmpeg -nostdin -v error -f lavfi -i mandelbrot=size=640x360:rate=24 -f lavfi -i sine=frequency=220:sample_rate=48000 \
    -t 20 -c:v libx264 -preset veryfast -g 48 -pix_fmt yuv420p -c:a aac "$film"
fi

# The default port, or the next free one.
port=7400
while (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null; do port=$((port + 1)); done

say "A temporary library, removed when the demo ends:"
if [ "$port" = 7400 ]; then
  start=(vsd dev)
else
  start=(vsd dev --port "$port")
fi
show "${start[@]}"
"${start[@]}" >ready 2>log &
daemon=$!
until grep -qs '^ready ' ready; do
  kill -0 "$daemon" 2>/dev/null || { cat log >&2; exit 1; }
  sleep 0.05
done
cat ready
if [ "$port" != 7400 ]; then
  export VSCTL_ENDPOINT="127.0.0.1:$port" VSPLAY_ENDPOINT="127.0.0.1:$port"
  say "Port 7400 is taken, so the demo uses another one:"
  show export "VSCTL_ENDPOINT=$VSCTL_ENDPOINT" "VSPLAY_ENDPOINT=$VSPLAY_ENDPOINT"
fi

say "The video is uploaded, checked, segmented and stored:"
run vsctl upload "$film"

say "It is in the library:"
run vsctl ls

say "Its details:"
run vsctl show @last

if [ -t 0 ] && [ -t 1 ]; then
  say "It plays here, in the terminal: space pauses, the arrows seek, ? helps, q quits."
  run vsplay @last
else
  say "It plays; without a terminal that is a report of what was fetched and verified:"
  run vsplay @last --headless --no-clock --report -
fi

say "Done. \`make install\` installs the programs. Until then, this makes your shell find them:"
printf '  export PATH=%q:"$PATH"\n' "$programs"
say "Next: vsd dev, vsctl --help, vsplay --help"
