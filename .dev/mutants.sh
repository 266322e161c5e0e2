#!/usr/bin/env bash
# Builds the simulator with the injected bugs of tests/mutants, in a copy of the sources.
#
#   .dev/mutants.sh sim ARGS…   runs that simulator, as `cargo sim` runs the one without them
#   .dev/mutants.sh copy        only makes the copy, and prints its Cargo.toml
set -euo pipefail
cd "$(dirname "$0")/.."

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
copy=$target/mutants
patches=("$PWD"/tests/mutants/*.patch)

make_copy() {
  # tar keeps the times of the files, so cargo compiles only what has changed.
  rm -rf "$copy"
  mkdir -p "$copy"
  tar --create --exclude=node_modules --exclude=fixtures Cargo.toml Cargo.lock proto tests vsctl vsd vsplay |
    tar --extract --directory "$copy"

  # Without the ceiling, git would find this repository above the copy, and patch nothing.
  GIT_CEILING_DIRECTORIES=$target git -C "$copy" apply --recount "${patches[@]}"

  # A patched file is as new as its source or the patches, whichever is newer.
  local file newest other
  while read -r file; do
    newest=$file
    for other in tests/mutants "${patches[@]}"; do
      if [ "$other" -nt "$newest" ]; then newest=$other; fi
    done
    touch --reference "$newest" "$copy/$file"
  done < <(sed -n 's,^+++ b/,,p' "${patches[@]}")
}

case ${1:-} in
  copy)
    make_copy
    echo "$copy/Cargo.toml"
    ;;
  sim)
    make_copy
    exec cargo run --quiet --manifest-path "$copy/Cargo.toml" --target-dir "$target" \
      --profile sim --package vs-sim --features mutants -- "${@:2}"
    ;;
  *)
    echo "usage: .dev/mutants.sh sim ARGS… | copy" >&2
    exit 2
    ;;
esac
