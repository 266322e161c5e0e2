#!/usr/bin/env bash
# Stores and plays a video on an emulated x86-64 that has no SSE4, PCLMULQDQ, AES or AVX. `make packages` runs it.
#
#   .dev/oldest-cpu.sh PROGRAMS    the folder with vsd, vsctl and vsplay; needs the package qemu-user
set -euo pipefail

programs=$(realpath -e -- "$1")
emulator=(qemu-x86_64 -cpu qemu64)
addr=127.0.84.1:7400

scratch=$(mktemp -d)
cd "$scratch"
daemon=
clean_up() {
  [ $? = 0 ] || cat vsd.log >&2
  [ -z "$daemon" ] || kill "$daemon" 2>/dev/null || true
  wait
  rm -rf -- "$scratch"
}
trap clean_up EXIT

unset "${!VSCTL_@}" "${!VSPLAY_@}" "${!VSD_@}" "${!XDG_@}"
export HOME=$scratch VSD_NODE_LISTEN=$addr VSCTL_ENDPOINT=$addr VSPLAY_ENDPOINT=$addr
# Without this variable, vsd sets it and executes itself again, which would leave the emulator.
export MIMALLOC_PURGE_DELAY=100

"${emulator[@]}" "$programs/vsd" serve --bootstrap --data-dir data --set "node.marker_dir=$scratch/marker" 2>vsd.log &
daemon=$!
"$programs/vsd" healthcheck --wait 2min
if [[ $(readlink "/proc/$daemon/exe") != *qemu* ]]; then
  echo "vsd has left the emulator, so this run would prove nothing" >&2
  exit 1
fi

ffmpeg -nostdin -v error -f lavfi -i testsrc2=d=2 -f lavfi -i sine=d=2 -pix_fmt yuv420p film.mp4
"${emulator[@]}" "$programs/vsctl" upload film.mp4
"${emulator[@]}" "$programs/vsplay" film --headless --no-clock
"${emulator[@]}" "$programs/vsctl" download film - | cmp - film.mp4
