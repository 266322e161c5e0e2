#!/usr/bin/env bash
# Prints the folder of a RocksDB library of the version that Cargo.lock binds. Sourcing .dev/env.sh calls it.
#
#   .dev/rocksdb.sh            the library that is quickest to get, for programs that stay in the build folder
#   .dev/rocksdb.sh --static   librocksdb.a, compiled from source, for programs that are installed or packaged
#
# The quickest library is the first of these that works: one that an earlier run has fetched or compiled, one that
# pkg-config finds, conda-forge's if micromamba is installed, and one that is compiled now. VS_ROCKSDB=source is the
# same as --static. If there is none, the script prints no folder and exits with 1.
set -euo pipefail
cd "$(dirname "$0")/.."

say() { printf 'rocksdb: %s\n' "$*" >&2; }
fail() { say "$@"; exit 1; }

case ${1:-} in
  '') wants_static=false ;;
  --static) wants_static=true ;;
  *) fail "unknown argument '$1'; the only one is --static" ;;
esac
case ${VS_ROCKSDB:-} in
  '') ;;
  source) wants_static=true ;;
  *) fail "VS_ROCKSDB is '$VS_ROCKSDB'; unset it, or set it to 'source'" ;;
esac

[ "$(uname -s)" = Linux ] || fail "this script is for Linux"

# The crate's version is like 0.19.0+11.8.1, and the part after the plus is RocksDB's.
crate_version=$(sed -n '/^name = "librocksdb-sys"$/{n;s/^version = "\(.*\)"$/\1/p}' Cargo.lock)
[ -n "$crate_version" ] || fail "Cargo.lock names no librocksdb-sys"
version=${crate_version#*+}

compiler=$(${CXX:-g++} -dumpfullversion 2>/dev/null) || fail "there is no C++ compiler; install g++"
cache="${XDG_CACHE_HOME:-$HOME/.cache}/v-stack"
compiled="$cache/rocksdb-$crate_version-$(uname -m)-gcc$compiler-$(.dev/rocksdb-compile.sh --flags-id)"
fetched="$cache/rocksdb-$version-$(uname -m)-conda"

# Whether a program links with the shared library in this folder and starts. The library may need a newer C library
# than this machine has.
works() {
  local folder=$1 scratch status=0
  scratch=$(mktemp -d)
  echo 'extern "C" void* rocksdb_options_create(); int main() { return !rocksdb_options_create(); }' >"$scratch/probe.cc"
  { ${CXX:-g++} "$scratch/probe.cc" -o "$scratch/probe" "-L$folder" "-Wl,-rpath,$folder" -lrocksdb && "$scratch/probe"; } \
    >/dev/null 2>&1 || status=1
  rm -rf "$scratch"
  return "$status"
}

find_installed() {
  local folder
  pkg-config --exact-version="$version" rocksdb 2>/dev/null || return 1
  folder=$(pkg-config --variable=libdir rocksdb)
  works "$folder" && echo "$folder"
}

fetch_from_conda() {
  command -v micromamba >/dev/null || return 1
  say "fetching version $version from conda-forge"

  # The marker is written last, so a download that was interrupted begins again.
  rm -rf "$fetched"
  if micromamba create --quiet --yes --prefix "$fetched" --override-channels --channel conda-forge "rocksdb==$version" >&2 \
    && works "$fetched/lib"; then
    touch "$fetched/complete"
    echo "$fetched/lib"
  else
    say "conda-forge has no library that works here, so it is compiled"
    rm -rf "$fetched"
    return 1
  fi
}

compile() {
  local sources
  cargo fetch --locked >&2
  sources=$(find "${CARGO_HOME:-$HOME/.cargo}/registry/src" -maxdepth 2 -type d -name "librocksdb-sys-$crate_version" -print -quit)
  [ -n "$sources" ] || fail "cargo has not unpacked librocksdb-sys $crate_version; run: cargo fetch"
  .dev/rocksdb-compile.sh "$sources" "$compiled"
  echo "$compiled"
}

find_in_cache() {
  if ! $wants_static && [ -f "$fetched/complete" ]; then
    echo "$fetched/lib"
  elif [ -f "$compiled/librocksdb.a" ]; then
    echo "$compiled"
  else
    return 1
  fi
}

find_in_cache && exit 0

# A second build of this user waits here, and then finds what the first one has made.
mkdir -p "$cache"
exec 9>"$cache/rocksdb.lock"
flock --nonblock 9 || { say "waiting for another build of it"; flock 9; }
find_in_cache && exit 0

if $wants_static; then
  say "these programs get their own copy of it, so that they need no library when they run"
  compile
elif ! find_installed && ! fetch_from_conda; then
  command -v micromamba >/dev/null || say "with micromamba installed, a ready-made library would be fetched in seconds"
  compile
fi
