#!/usr/bin/env bash
# Stores a video on three nodes, kills their leader while it plays, and prints what that has cost.
#
#   .dev/demo/run.sh [FILE]    FILE is any video; the default is a generated clip
#
# It runs in a temporary folder. `make demo` builds the programs first.
set -euo pipefail

PLAY_S=26
# By then the player has some buffer, and a third of the generated clip is still to be fetched.
KILL_AT_MS=3000
# The highest bit rates that two nodes easily deliver with the network profiles `low-bandwidth` and `normal`.
LOW_BANDWIDTH_KBPS_MAX=12000
NORMAL_KBPS_MAX=60000
# Below this bit rate, the default buffer would hold all that is played before the leader dies.
DEFAULT_BUFFER_KBPS_MIN=9000

video=${1:-}
[ -z "$video" ] || video=$(realpath -e -- "$video")
cd "$(dirname "$0")/../.."
built=${CARGO_TARGET_DIR:-target}/debug
programs=$(realpath -m -- "$built")
. .dev/demo/narration.sh
. .dev/demo/cluster.sh

# Keeps the user's library, contexts and unfinished uploads out of the demo.
enter_scratch_folder() {
  scratch=$(realpath -- "$(mktemp -d)")
  cd "$scratch"
  trap clean_up EXIT
  trap 'exit 129' HUP
  trap 'exit 130' INT
  trap 'exit 141' PIPE
  trap 'exit 143' TERM

  unset "${!VSCTL_@}" "${!VSPLAY_@}" "${!VSD_@}"
  export XDG_CONFIG_HOME=$scratch/config XDG_STATE_HOME=$scratch/state XDG_DATA_HOME=$scratch/data TMPDIR=$scratch
  # A real library takes no uploads on a disk that is 85 % full. For the demo, `check_space` is enough.
  export VSD_UPLOAD_SPOOL_FULL_PERCENT=99 VSD_STORAGE_FULL_PERCENT=99 VSD_STORAGE_WARN_PERCENT=99
}

clean_up() {
  local status=$?
  trap '' EXIT HUP INT TERM
  [ -z "${killer:-}" ] || kill "$killer" 2>/dev/null || true
  kill_nodes
  cd /
  rm -rf -- "$scratch"

  [ "$status" = 0 ] || echo "The demo has stopped. Its library is removed, so hints about it no longer apply." >&2
  exit "$status"
}

# The nodes hold three copies, the spool and the download one each, and every node reserves room for its metadata.
check_space() {
  local video_mib=32
  local free_mib needed_mib
  [ -z "$video" ] || video_mib=$(($(stat --format %s "$video") >> 20))
  needed_mib=$((5 * video_mib + 400))
  free_mib=$(($(df --block-size 1M --output=avail "${TMPDIR:-/tmp}" | tail --lines 1)))

  if ((free_mib < needed_mib)); then
    fail "the demo needs $needed_mib MiB, but ${TMPDIR:-/tmp} has $free_mib MiB free. Set TMPDIR to a folder with more room"
  fi
}

has_terminal() {
  [ -t 0 ] && [ -t 1 ] && [ "${TERM:-dumb}" != dumb ]
}

# The picture is small, which suits a terminal. Filler gives the clip the bit rate of a camera, so that it has many chunks.
generate_clip() {
  video=deep-zoom.mp4
  say "Generating $video, a clip of $PLAY_S seconds at 10 Mbit/s…"
  ffmpeg -nostdin -v error -f lavfi -i mandelbrot=size=320x180:rate=12:maxiter=400 -f lavfi -i sine=220,volume=0.2 \
    -t "$PLAY_S" -c:v libx264 -preset ultrafast -g 24 -pix_fmt yuv420p -b:v 10M -maxrate 10M -bufsize 2M \
    -x264-params filler=1 -c:a aac "$video"
}

start_cluster() {
  say "Three nodes form a cluster, and keep its metadata on Raft:"
  choose_addresses
  start_node n1 --bootstrap
  start_node n2 --join "${addrs[n1]}"
  start_node n3 --join "${addrs[n1]}"
  wait_for "all three nodes to vote" is_cluster_whole
  run vsctl cluster status
}

upload() {
  say "The video is cut into chunks, and each chunk goes to all three nodes:"
  run vsctl upload "$video"
  run vsctl ls
}

# number_in JSON KEY: prints the first whole number with this key, or 0 if there is none.
number_in() {
  if [[ $1 =~ \"$2\":\ ?([0-9]+) ]]; then echo "${BASH_REMATCH[1]}"; else echo 0; fi
}

# Over loopback, the whole video would be in the buffer before anybody could see it arrive. So this adds flags to
# `player` that slow the links down, as far as two nodes can still deliver the video in time. It also sets `kill_at_ms`.
set_pace() {
  local details duration_ms kbps
  details=$(vsctl show @last -o json)
  duration_ms=$(number_in "$details" duration_ms)
  kbps=$(($(stat --format %s "$video") * 8 / (duration_ms + 1)))

  if ((kbps < LOW_BANDWIDTH_KBPS_MAX)); then
    player+=(--netem low-bandwidth:3)
  elif ((kbps < NORMAL_KBPS_MAX)); then
    player+=(--netem normal:3)
  fi
  ((kbps > DEFAULT_BUFFER_KBPS_MIN)) || player+=(--target-buffer 10)
  ((duration_ms < (PLAY_S + 1) * 1000)) || player+=(--end "$PLAY_S")
  kill_at_ms=$((duration_ms / 4 < KILL_AT_MS ? duration_ms / 4 : KILL_AT_MS))
}

# Runs beside the player, and follows its status. If the player is quit early, the leader is killed then. The file
# `killed` gets the node, the time, and the player's last status.
kill_leader_during_playback() {
  local status=
  local leader
  until (($(number_in "$status" position_ms) > kill_at_ms)) || [ -e player-has-ended ]; do
    sleep 0.1
    status=$(tail --lines 1 status.jsonl)
  done
  [ ! -e player-has-ended ] || status=

  leader=$(current_leader)
  echo "$leader $(date +%s%3N) $status" >killed
  kill -9 "${pids[$leader]}"
}

play() {
  player=(vsplay @last)
  if has_terminal; then player+=(--dashboard); else player+=(--headless); fi
  set_pace

  local pace=
  [[ ${player[*]} != *--netem* ]] || pace="Its links are slowed down, so that you can follow that. "
  say "The player scores the nodes, and fetches up to four chunks at a time. ${pace}A few seconds in, the demo kills the leader."
  show "${player[@]}"
  if has_terminal; then
    say "Watch Chunks, Consensus and Log. Press q to skip the rest of the video."
    sleep 3
  fi

  touch status.jsonl
  kill_leader_during_playback &
  killer=$!
  "${player[@]}" --status-json status.jsonl --report report.json
  touch player-has-ended
  wait "$killer"
  killer=
}

recover() {
  read -r victim killed_ms status_at_kill <killed
  wait_for "a new leader" has_leader_other_than "$victim"
  read -r elected_ms successor < <(latest_election)

  say "The leader $victim was killed with kill -9, and $successor was elected. Now $victim comes back and catches up:"
  start_node "$victim"
  wait_for "$victim to be up again" is_cluster_whole
  # The node that was away does not know when the election was.
  VSCTL_ENDPOINT=${addrs[$successor]} run vsctl cluster status
}

compare_download() {
  say "The file is downloaded, and compared with the original:"
  run vsctl download @last copy
  run cmp "$video" copy
}

print_results() {
  local report
  local fetched_bytes=
  report=$(<report.json)

  say "Measured in this run:"
  if [[ -z $status_at_kill || $status_at_kill == *'"state":"ended"'* ]]; then
    result "leader killed" "only after the playback had ended"
  else
    fetched_bytes=$(($(number_in "$report" bytes_fetched) - $(number_in "$status_at_kill" bytes_fetched)))
    result "leader killed" "$(number_in "$status_at_kill" position_ms) ms into the video"
    result "fetched after that" "$((fetched_bytes / 1024)) KiB"
  fi
  result "failovers" "$(number_in "$report" failovers)"
  result "stalls" "$(number_in "$report" rebuffer_count)"
  result "time stalled" "$(number_in "$report" rebuffer_ms) ms"
  result "time to a new leader" "$((elected_ms - killed_ms)) ms"
  result "downloaded file" "all $(stat --format %s copy) bytes are equal"

  if [ "$fetched_bytes" = 0 ]; then
    say "The whole video was in the buffer when the leader died. To see a failover, use a larger file, or leave FILE out."
  fi
  say "The demo removes its library now. For one of your own, run \`make install\`, and follow \"First use\" in the README."
  say "To kill, slow down and add nodes yourself, start a playground, and open its console in a second terminal:"
  show "$built/vsd" dev --nodes 5
  show "$built/vsctl" top
}

for program in vsd vsctl vsplay; do
  [ -x "$programs/$program" ] || fail "$program is not built yet; type: make demo"
done
export PATH=$programs:$PATH

check_space
enter_scratch_folder
[ -n "$video" ] || generate_clip
start_cluster
upload
play
recover
compare_download
print_results
