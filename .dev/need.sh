#!/usr/bin/env bash
# Checks build and test dependencies. Installs missing packages if permitted, otherwise prints the commands.
# With `players`, also those of tests/browser and of the sound and mpv tests of vsplay.
set -euo pipefail

packages=()
command -v g++ >/dev/null || packages+=(g++)
# libclang-cpp is another library
compgen -G '/usr/lib/llvm-*/lib/libclang[.-][s0-9]*' >/dev/null || compgen -G '/usr/lib/*/libclang[.-][s0-9]*' >/dev/null || packages+=(libclang-dev)
command -v ffmpeg >/dev/null && command -v ffprobe >/dev/null || packages+=(ffmpeg)
command -v curl >/dev/null || packages+=(curl)
command -v prlimit >/dev/null || packages+=(util-linux)
if [ "${1:-}" = players ]; then
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null || packages+=(chromium)
  command -v ffplay >/dev/null || packages+=(ffmpeg)
  command -v mpv >/dev/null || packages+=(mpv)
  command -v pulseaudio >/dev/null || packages+=(pulseaudio)
  command -v parec >/dev/null || packages+=(pulseaudio-utils)
  command -v node >/dev/null || packages+=(nodejs)
  command -v npm >/dev/null || packages+=(npm)
fi

if [ ${#packages[@]} -gt 0 ]; then
  sudo=()
  [ "$(id -u)" = 0 ] || sudo=(sudo)
  if command -v apt-get >/dev/null && { [ "$(id -u)" = 0 ] || sudo -n true 2>/dev/null; }; then
    echo "installing ${packages[*]} …" >&2
    "${sudo[@]}" apt-get update -qq
    DEBIAN_FRONTEND=noninteractive "${sudo[@]}" apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
  else
    echo "missing: ${packages[*]}. Install them with:" >&2
    echo "  sudo apt-get update && sudo apt-get install ${packages[*]}" >&2
    exit 1
  fi
fi

if ! command -v cargo >/dev/null; then
  echo "missing: Rust. Install it from https://rustup.rs, then open a new shell:" >&2
  echo "  curl --proto '=https' --tlsv1.2 -sSf https://sh.rustup.rs | sh" >&2
  exit 1
fi

if [ "${1:-}" = players ]; then
  if ! printf 'v18.19\n%s\n' "$(node --version)" | sort --version-sort --check=quiet; then
    echo "missing: Node.js 18.19 or later. Install it from https://nodejs.org" >&2
    exit 1
  fi
  cd "$(dirname "$0")/../tests/browser"
  [ node_modules/.package-lock.json -nt package-lock.json ] || npm ci --loglevel=error >&2
fi
