#!/usr/bin/env bash
# Checks build and test dependencies. Installs missing packages if permitted, otherwise prints the commands.
# It never removes a package: apt refuses one that conflicts with what is installed.
# With `lint`, `tests`, `browsers`, `gnome` or `encoders`, also what those need. Tests whose optional tool cannot be installed are skipped.
set -euo pipefail

# Exits unless the version found is at least the one needed.
require_version() {
  local name=$1 found=$2 needed=$3 advice=$4
  if ! printf '%s\n' "$needed" "${found:-0}" | sort --version-sort --check=quiet; then
    echo "missing: $name $needed or later (found: ${found:-none}). $advice" >&2
    exit 1
  fi
}

# Rust is checked first, since cargo would refuse an old version only after RocksDB is compiled.
rust_needed=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' "$(dirname "$0")/../Cargo.toml")
rust_found=$(cargo --version 2>/dev/null | cut -d ' ' -f 2 || true)
require_version Rust "$rust_found" "$rust_needed" "Install it from https://rustup.rs, then open a new shell:
  curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh"

# Debian's Node.js is too old, so it is not among the packages.
if [ -n "${1:-}" ]; then
  node_needed=$(sed -n 's/^ *"node": ">=\(.*\)"/\1/p' "$(dirname "$0")/../tests/browser/package.json")
  node_found=$(node --version 2>/dev/null | tr -d v || true)
  require_version Node.js "$node_found" "$node_needed" "Install it from https://nodejs.org"
fi

packages=()
optional=()
command -v g++ >/dev/null || packages+=(g++)
# libclang-cpp is another library
compgen -G '/usr/lib/llvm-*/lib/libclang[.-][s0-9]*' >/dev/null || compgen -G '/usr/lib/*/libclang[.-][s0-9]*' >/dev/null || packages+=(libclang-dev)
command -v ffmpeg >/dev/null && command -v ffprobe >/dev/null || packages+=(ffmpeg)
command -v curl >/dev/null || packages+=(curl)
command -v prlimit >/dev/null || packages+=(util-linux)
command -v pgrep >/dev/null || packages+=(procps)
if [ "${1:-}" = tests ]; then
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null || packages+=(chromium)
  command -v ffplay >/dev/null || packages+=(ffmpeg)
  command -v mpv >/dev/null || packages+=(mpv)
  command -v tmux >/dev/null || packages+=(tmux)
  command -v rclone >/dev/null || packages+=(rclone)
  command -v cadaver >/dev/null || packages+=(cadaver)
  command -v tesseract >/dev/null || packages+=(tesseract-ocr tesseract-ocr-eng)

  command -v faketime >/dev/null || optional+=(faketime)
  command -v ip >/dev/null || optional+=(iproute2)
  command -v tinyproxy >/dev/null || optional+=(tinyproxy-bin)
  command -v mergerfs >/dev/null || optional+=(mergerfs)
  command -v fusermount3 >/dev/null || optional+=(fuse3)
  command -v zsh >/dev/null || optional+=(zsh)
  command -v fish >/dev/null || optional+=(fish)
  [ -x /sbin/mkfs.btrfs ] || optional+=(btrfs-progs)
fi
if [ "${1:-}" = lint ] || [ "${1:-}" = tests ]; then
  command -v shellcheck >/dev/null || packages+=(shellcheck)
  python3 -c 'import ensurepip' 2>/dev/null || packages+=(python3-venv)
fi
if [ "${1:-}" = browsers ]; then
  command -v firefox-esr >/dev/null || packages+=(firefox-esr)
  command -v WebKitWebDriver >/dev/null || packages+=(webkit2gtk-driver gstreamer1.0-libav gstreamer1.0-plugins-bad)
  command -v xvfb-run >/dev/null && command -v xauth >/dev/null || packages+=(xvfb xauth)
fi
if [ "${1:-}" = gnome ]; then
  [ -x /usr/libexec/gvfsd-dav ] || packages+=(gvfs-backends)
  command -v gio >/dev/null || packages+=(libglib2.0-bin)
  command -v dbus-run-session >/dev/null || packages+=(dbus-daemon)
fi
if [ "${1:-}" = encoders ]; then
  command -v obs >/dev/null || packages+=(obs-studio obs-plugins libgl1-mesa-dri)
  gst-inspect-1.0 --exists rtmp2sink 2>/dev/null && gst-inspect-1.0 --exists flvmux ||
    packages+=(gstreamer1.0-tools gstreamer1.0-plugins-good gstreamer1.0-plugins-bad)
  command -v xvfb-run >/dev/null && command -v xauth >/dev/null || packages+=(xvfb xauth)
  command -v ip >/dev/null || packages+=(iproute2)
fi

# Fails if this user may not install packages, or if installing fails.
install() {
  local sudo=()
  command -v apt-get >/dev/null || return 1
  if [ "$(id -u)" != 0 ]; then
    command -v sudo >/dev/null || return 1
    # Only a person at a terminal can answer the question for a password.
    if [ -t 0 ]; then sudo=(sudo); else sudo=(sudo --non-interactive); fi
  fi

  echo "installing $* …" >&2
  "${sudo[@]}" apt-get update -qq &&
    "${sudo[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install --no-remove -y -qq --no-install-recommends "$@" >/dev/null
}

if [ ${#packages[@]} -gt 0 ] && ! install "${packages[@]}"; then
  echo "missing: ${packages[*]}. Install them with:" >&2
  echo "  sudo apt-get update && sudo apt-get install --no-remove ${packages[*]}" >&2
  exit 1
fi
if [ ${#optional[@]} -gt 0 ] && ! install "${optional[@]}"; then
  echo "some tests will be skipped. To run them: sudo apt-get update && sudo apt-get install --no-remove ${optional[*]}" >&2
fi

# It only saves time, and not every distribution has it.
shell=chromium-headless-shell
if [ "${1:-}" = tests ] && ! command -v $shell >/dev/null && apt-cache show $shell >/dev/null 2>&1; then
  install $shell || echo "the browser tests are faster after: sudo apt-get install --no-remove $shell" >&2
fi

if [ "${1:-}" = tests ]; then
  "$(dirname "$0")/servers.sh" install ruff >/dev/null
fi

if [ "${1:-}" = tests ] && ! command -v cargo-nextest >/dev/null && ! "$(dirname "$0")/servers.sh" install cargo-nextest >/dev/null; then
  echo "the tests run faster with cargo-nextest: https://nexte.st" >&2
fi

if [ "${1:-}" = tests ] && ! "$(dirname "$0")/servers.sh" install pulseaudio >/dev/null; then
  echo "the test of audio sync will be skipped, since PulseAudio cannot be downloaded. Try: sudo apt-get update" >&2
fi

if [ "${1:-}" = tests ] && ! "$(dirname "$0")/servers.sh" install garage >/dev/null; then
  echo "the tests of S3 will be skipped, since Garage cannot be installed" >&2
fi

if [ -n "${1:-}" ]; then
  cd "$(dirname "$0")/../tests/browser"
  [ node_modules/.package-lock.json -nt package-lock.json ] || npm ci --loglevel=error >&2
fi
