#!/bin/bash
# Runs cargo-fuzz on the parsers of tests/fuzz: .dev/fuzz.sh MINUTES [PARSER…]
#
# One parser runs on each core. An input that fails is saved in its corpus, and the script then exits with an error.
set -euo pipefail
cd "$(dirname "$0")/.."

if ! [[ ${1:-} =~ ^[1-9][0-9]*$ ]]; then
  echo "MINUTES must be a whole number above 0" >&2
  exit 2
fi
seconds=$(($1 * 60))
shift

corpus=tests/fuzz/corpus
folders=("$corpus"/*)
[ $# -gt 0 ] || set -- "${folders[@]##*/}"
for parser in "$@"; do
  [ -d "$corpus/$parser" ] || { echo "there is no parser $parser; these exist: ${folders[*]##*/}" >&2; exit 2; }
done
cargo fuzz --version > /dev/null 2>&1 || { echo "cargo-fuzz is missing: cargo install cargo-fuzz --locked" >&2; exit 1; }

# Sanitizers need a nightly compiler. The profile for development leaves the libraries unoptimised, which the parsers hardly use.
work=${CARGO_TARGET_DIR:-target}/fuzz
cargo fuzz build --fuzz-dir tests/fuzz --target-dir "$work" --sanitizer none --dev --features libfuzzer parsers
fuzzer=$work/$(rustc --print host-tuple)/debug/parsers

fuzz_one() {
  local grown=$work/corpus/$1 log=$work/$1.log
  mkdir -p "$grown"
  if VS_FUZZ_PARSER=$1 "$fuzzer" "$grown" "$corpus/$1" -max_total_time="$seconds" -timeout=60 \
    -artifact_prefix="$corpus/$1/found-" > "$log" 2>&1; then
    echo "$1: $(tail -n 1 "$log")"
  else
    echo "$1 has failed; see $log"
    return 1
  fi
}
export -f fuzz_one
export work fuzzer corpus seconds
printf 'fuzz_one %s\0' "$@" | xargs -0 -n 1 -P "$(nproc)" bash -c
