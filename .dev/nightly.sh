#!/usr/bin/env bash
# Runs the long randomized tests and writes a summary.
#
#   .dev/nightly.sh [--minutes M] [--dir DIR]     M minutes per timed suite (default 60); default DIR: target/nightly
#
# Runs the simulator, its mutants, property tests, the chunk store model, cluster histories under faults, lives of libraries and the
# fuzzers. A failed suite does not stop the others. Writes DIR/summary.txt, DIR/summary.json and DIR/NAME.log. Exits with 1 on any failure.
set -euo pipefail
usage() { sed -n '2,8s/^# \{0,1\}//p' "$0"; exit 2; }
minutes=60 dir=
while [ $# -gt 0 ]; do
  case $1 in
    --minutes) minutes=${2:-}; shift 2 || usage ;;
    --dir) dir=${2:-}; shift 2 || usage ;;
    *) usage ;;
  esac
done
[[ $minutes =~ ^[0-9]+(\.[0-9]+)?$ ]] || usage
cd "$(dirname "$0")/.."
dir=$(realpath -m -- "${dir:-${CARGO_TARGET_DIR:-target}/nightly}")
mkdir -p -- "$dir"
. .dev/env.sh
cargo build --quiet --workspace --exclude vs-sim --profile test --bins --tests
black_box=(cargo test --quiet --workspace --exclude vs-sim --test black-box --)

# Decoders are fuzzed in parallel and share the time budget.
decoders=$("${black_box[@]}" formats::fuzz:: --list 2>/dev/null | grep -c ': test$')
share() { awk -v minutes="$minutes" -v all="$decoders" -v cores="$(nproc)" 'BEGIN { print minutes * (cores < all ? cores / all : 1) }'; }

names=() states=() seconds=() repeats=()
part() {
  local name=$1 began=$SECONDS state=passed
  shift
  echo "$name: $*"
  "$@" > "$dir/$name.log" 2>&1 || state=failed
  names+=("$name") states+=("$state") seconds+=($((SECONDS - began))) repeats+=("$*")
  echo "$name: $state after $((SECONDS - began)) s"
}
# other seeds every night
part simulator cargo sim --minutes "$minutes" --from "$(date -u +%Y%m%d)00000"
part properties env PROPTEST_RNG_SEED="$(date -u +%Y%m%d)" cargo test --quiet --package vs-core --package vs-library --package 'vsd-core-*' --package vsplay-core
part mutants .dev/mutants.sh sim --mutant all --seeds 0..3000
part model cargo model -- --minutes "$minutes"
part histories env VS_HISTORY_MINUTES="$minutes" "${black_box[@]}" --ignored --nocapture one_history_after
first_life=$(date -u +%Y%m%d)0000
part lives env VS_LIFE_MINUTES="$minutes" VS_LIFE_SEEDS="$first_life..$((first_life + 10000))" "${black_box[@]}" --ignored --nocapture life::
part fuzzers env VS_FUZZ_MINUTES="$(share)" "${black_box[@]}" --nocapture formats::fuzz::

failed=0
{
  echo "$(date -u +%Y-%m-%dT%H:%M:%SZ)  $(git rev-parse --short HEAD 2>/dev/null || echo 'no commit')  $minutes minutes each"
  for at in "${!names[@]}"; do
    printf '\n%-10s %s, %s s\n' "${names[at]}" "${states[at]}" "${seconds[at]}"
    if [ "${states[at]}" = failed ]; then
      failed=1
      printf '  again: %s\n' "${repeats[at]}"
      grep -hE 'again:|panicked|FAILED|--seed' "$dir/${names[at]}.log" | sort -u | head -n 20 | sed 's/^/  /' || true
    fi
    tail -n 4 -- "$dir/${names[at]}.log" | sed 's/^/  /'
  done
} > "$dir/summary.txt"
{
  printf '{"minutes":%s,"parts":[' "$minutes"
  for at in "${!names[@]}"; do
    [ "$at" = 0 ] || printf ','
    printf '{"name":"%s","state":"%s","seconds":%s,"command":"%s"}' "${names[at]}" "${states[at]}" "${seconds[at]}" "${repeats[at]}"
  done
  printf ']}\n'
} > "$dir/summary.json"
cat -- "$dir/summary.txt"
exit "$failed"
