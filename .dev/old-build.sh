#!/usr/bin/env bash
# Builds the programs of an earlier commit, and prints the folder that holds them: .dev/old-build.sh COMMIT
set -euo pipefail
cd "$(dirname "$0")/.."
# Commits before 04c78d0 may compress their tables if RocksDB has a codec. Build those with VS_ROCKSDB=source.
. .dev/env.sh
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
old="$target/old-$1"

# Two runs at once could each take the programs of the other.
mkdir -p "$target"
exec 9> "$target/old.lock"
flock 9

if [ ! -x "$old/vsplay" ]; then
  mkdir -p "$old/src"
  # All earlier commits share one build of the libraries. Cargo tells their own crates apart only by the times of the files.
  git archive "$1" | tar -x --touch -C "$old/src"
  # today's dev profile compiles much faster
  sed -i '/^\[profile/,$d' "$old/src/Cargo.toml"
  sed -n '/^\[profile/,${/^\[profile.test\]/q;p}' Cargo.toml >> "$old/src/Cargo.toml"
  # Some commits always hash in lanes, which is too slow without optimisation.
  if grep -q '^name = "tape-sha256"' "$old/src/Cargo.lock"; then
    printf '[profile.dev.package.tape-sha256]\nopt-level = 1\n' >> "$old/src/Cargo.toml"
  fi
  CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false \
    cargo build --manifest-path "$old/src/Cargo.toml" --target-dir "$target/old" \
    --package vsd --package vsctl --package vsplay --bins >&2
  cp "$target"/old/debug/{vsd,vsctl,vsplay} "$old"
fi
echo "$old"
