#!/usr/bin/env bash
# Runs the Rust tests, the browser tests and the simulator, and ends with one line of totals. `make test` calls it.
#
#   test.sh demo [WORDS]    on the demo's build: the quick tests, and a story for each main subject
#   test.sh all [WORDS]     on the optimised build: all tests
#   test.sh check           on the optimised build: the quick tests, those stories, and the subjects that the changes touch
#
# With WORDS, it runs those of all tests that the words select: see man/guide/internals/contributing.md.
# It uses cargo-nextest, and plain `cargo test` where that is missing. Both take the same arguments.
set -euo pipefail
cd "$(dirname "$0")/.."

# The tests of `black-box` and `drift` that start no process of vsd.
quick_subjects=(formats:: linearizability:: raft_trace:: repository:: backup::every_table_ generated::)

# These must pass on an unoptimised build, with only the demo's packages.
main_stories=(
  # upload, play, and a killed leader
  library::video::
  operations::demo::the_video_plays_on_while_the_leader_is_killed
  operations::readme::
  consensus::cluster::three_nodes_hold_three_replicas
  storage::crash::nothing_acknowledged_is_lost
  # repair, erasure coding, and a change of nodes
  redundancy::losses::the_chunks_of_a_lost_directory_are_repaired
  space::derived::an_erasure_coded_original_is_rebuilt
  moves::scaling::a_node_comes_and_goes
  # a restore, and the oldest stored data
  operations::backup::a_new_library_gets_everything_back
  recovery::extract::the_files_come_out
  compatibility::stored_data::the_oldest_stored_cluster
  # the other subjects
  browsing::folders::paths_give_series
  events::stream::the_life_of_a_video
  gateway::http::playlists_describe
  live::recording::a_recording_downloads
  search::embedded::uploads_are_found
  security::links::a_link_ends
  tracks::subtitles::subtitles_are_read
)

left_out_of_demo=(
  # These need more than the demo's packages.
  --skip repository::lints::
  --skip generated::fish_
  --skip generated::zsh_
  # These compute for a long time when they are not optimised.
  --skip state_machine_tests::random::
  --skip gc::needed::tests::needed_chunks_match
  --skip repair::drain::jobs_tests::desired_node_state
  --skip testing::model::tests::engine_keeps_its_guarantees
  --skip formats::fuzz::
  --skip linearizability::tests::violations_are_found
  --skip linearizability::tests::atomic_histories_pass
  --skip linearizability::tests::the_result_is_the_same
  --skip backup::model::
  --skip gc::planner::tests::needed_or_acknowledged
  --skip browser::tests::the_marked_row
)

# Cargo gives each library the features that the selected packages ask for. With either of these selections they are the
# same, so no library is compiled twice. The simulator is built apart, from sources with the injected bugs.
workspace=(--workspace --exclude vs-sim)
with_all_features=(--package vs-drift --package vs-bench)

# The test programs outside the libraries, by their package.
declare -A test_programs=(
  [vs-client]=client [vs-wire]=codegen [vsctl]=daemon [vsplay-core]=playing [vsplay]=player
  [vs-tests]=black-box [vs-drift]=drift
)

mode=${1:-}
case $mode in
  demo) profile=dev ;;
  all | check) profile="test" ;;
  *) sed -n 's/^#   //p' "$0" >&2 && exit 2 ;;
esac
shift

# Tests with real processes mostly wait, so several of them share a core.
jobs=${VS_TEST_JOBS:-$(($(nproc) * 5 / 2))}
target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
# `vsctl verify` counts no library that is in memory, where /tmp is on many systems.
[ "$(stat --file-system --format %T "${TMPDIR:-/tmp}")" != tmpfs ] || export TMPDIR=/var/tmp
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

.dev/quick-ffmpeg.sh "$scratch"
export PATH="$scratch:$PATH:${XDG_CACHE_HOME:-$HOME/.cache}/v-stack/servers/cargo-nextest/bin"
export VS_SKIP_LOG=$scratch/skips VS_PROGRAMS_BUILT=1
touch "$VS_SKIP_LOG"

passed=0
failed=0

# add_step NAME STATUS PASSED FAILED: a step that did not build, or ran nothing, counts as one failure.
add_step() {
  local name=$1 status=$2 step_passed=$3 step_failed=$4
  if [ "$step_failed" = 0 ] && { [ "$status" != 0 ] || [ "$step_passed" = 0 ]; }; then
    echo "error: $name: they did not build, did not finish, or none was selected" >&2
    step_failed=1
  fi
  passed=$((passed + step_passed))
  failed=$((failed + step_failed))
  echo "$name: $step_passed passed, $step_failed failed, after $SECONDS s in all"
}

# Prints the sum of the numbers that a sed expression finds in a file.
sum_of() { sed -nE "$1" "$2" | awk '{ sum += $1 } END { print sum + 0 }'; }

# rust_tests NAME CARGO-ARGUMENTS -- FILTERS
rust_tests() { rust_tests_in "$PWD" "$profile" "$@"; }

# rust_tests_in WORKSPACE PROFILE NAME CARGO-ARGUMENTS -- FILTERS
rust_tests_in() {
  local root=$1 profile=$2 name=$3 status=0 report=$scratch/report total failures
  shift 3
  set -- --manifest-path "$root/Cargo.toml" --target-dir "$target" "$@"
  : >"$report"

  if command -v cargo-nextest >/dev/null; then
    local junit=$root/target/nextest/default/junit.xml
    rm -f "$junit"
    cargo nextest run --config-file .config/nextest.toml --cargo-profile "$profile" --test-threads "$jobs" "$@" || status=$?
    [ ! -e "$junit" ] || cp "$junit" "$report"
    total=$(sum_of 's/^<testsuites .* tests="([0-9]+)".*/\1/p' "$report")
    failures=$(sum_of 's/^<testsuites .* failures="([0-9]+)" errors="([0-9]+)".*/\1\n\2/p' "$report")
    add_step "$name" $status $((total - failures)) "$failures"
  else
    cargo test --profile "$profile" --no-fail-fast "$@" --quiet --test-threads "$jobs" | tee "$report" || status=$?
    add_step "$name" $status "$(sum_of 's/^test result: .* ([0-9]+) passed.*/\1/p' "$report")" \
      "$(sum_of 's/^test result: .* ([0-9]+) failed.*/\1/p' "$report")"
  fi
}

build_programs() { cargo build-programs --profile "$profile"; }

# browser_tests FILES
browser_tests() {
  local status=0 report=$scratch/browser.tap
  : >"$report"
  timeout --foreground 40m node --test --test-concurrency="$jobs" --test-reporter=spec --test-reporter-destination=stdout \
    --test-reporter=tap --test-reporter-destination="$report" "$@" || status=$?
  add_step "browser tests" $status "$(sum_of 's/^# pass //p' "$report")" "$(sum_of 's/^# (fail|cancelled) //p' "$report")"

  # Node does not count a skipped test as passed. Those that are left to `make browsers` are like ignored Rust tests.
  local skips
  skips=$(grep ' # SKIP' "$report" | grep -v 'make browsers') || return 0
  echo "error: the browser tests may skip nothing here: $skips" >&2
  failed=$((failed + 1))
}

# simulator_tests FILTERS: the injected bugs are off unless a test turns one on, so one build serves all its tests.
simulator_tests() {
  local manifest
  manifest=$(.dev/mutants.sh copy) || { echo "error: a patch no longer applies: see tests/mutants/README.md" >&2 && exit 1; }
  rust_tests_in "$(dirname "$manifest")" test "simulator tests" "${with_all_features[@]}" \
    --package vs-sim --features vs-sim/mutants --lib -- "$@"
}

# crate_tests PACKAGE FILTERS
crate_tests() {
  local package=$1 targets=()
  shift
  [ "$package" = vs-drift ] || targets+=(--lib)
  if [ -n "${test_programs[$package]:-}" ]; then
    targets+=(--test "${test_programs[$package]}")
    build_programs
  fi
  rust_tests "tests of $package" "${with_all_features[@]}" --package "$package" "${targets[@]}" -- "$@"
}

quick_tests() {
  local skips=()
  [ "$mode" != demo ] || skips=("${left_out_of_demo[@]}")

  build_programs
  rust_tests "unit tests" "${workspace[@]}" --lib --test client --test codegen --test daemon --test playing -- "${skips[@]}"
  rust_tests "black-box tests" "${workspace[@]}" --test black-box --test drift -- \
    "${quick_subjects[@]}" "${main_stories[@]}" "${skips[@]}"
}

all_tests() {
  build_programs
  rust_tests "Rust tests" "${workspace[@]}" --tests --
  browser_tests tests/browser/*.test.js
  simulator_tests
}

# matching_tests NAME TARGET-FLAG WORDS: a mistyped word must not go unnoticed beside one that selects tests.
matching_tests() {
  local name=$1 target_flag=$2 word listed
  shift 2
  listed=$(cargo test --profile "$profile" "${workspace[@]}" "$target_flag" --quiet -- --list)
  for word; do
    [[ $listed == *"$word"* ]] || { echo "error: \`$word\` selects no test; tests/README.md lists the subjects" >&2 && exit 2; }
  done
  rust_tests "$name" "${workspace[@]}" "$target_flag" -- "$@"
}

# Builds only what the words need.
selected_tests() {
  local word first rest subjects=() browser_files=() anywhere=()
  for word; do
    first=${word%%::*}
    rest=${word#*::}
    case $word in
      browser::*) browser_files+=(tests/browser/"$rest"*.test.js) ;;
      vs-sim::*) simulator_tests ${rest:+"$rest"} ;;
      vs-*::* | vsd*::* | vsctl*::* | vsplay*::*) crate_tests "$first" ${rest:+"$rest"} ;;
      *::*) if [ -d "tests/tests/$first" ]; then subjects+=("$word"); else anywhere+=("$word"); fi ;;
      *) anywhere+=("$word") ;;
    esac
  done

  [ $((${#subjects[@]} + ${#browser_files[@]} + ${#anywhere[@]})) = 0 ] || build_programs
  [ ${#subjects[@]} = 0 ] || matching_tests "black-box tests" --test=black-box "${subjects[@]}"
  [ ${#anywhere[@]} = 0 ] || matching_tests "Rust tests" --tests "${anywhere[@]}"
  [ ${#browser_files[@]} = 0 ] || browser_tests "${browser_files[@]}"
}

touched_tests() {
  local touched subjects
  touched=$(.dev/touched-subjects.sh)
  [ -n "$touched" ] || { echo "no subject is touched; to include commits, name an earlier one with BASE=" && return; }

  mapfile -t subjects <<<"$touched"
  echo "the changes touch ${subjects[*]}"
  selected_tests "${subjects[@]}"
}

if [ $# -gt 0 ]; then
  selected_tests "$@"
elif [ "$mode" = all ]; then
  all_tests
elif [ "$mode" = check ]; then
  quick_tests
  touched_tests
else
  quick_tests
  echo "most stories, the browser tests and the simulator were left out; \`make test ALL=1\` runs them too"
fi

# A skipped test has passed in the eyes of its runner.
sort --unique --key 1,1 "$VS_SKIP_LOG" | sed 's/^/skipped: /; s/\t/: /' | tee "$scratch/skipped"
skipped=$(wc -l <"$scratch/skipped")
echo "$((passed - skipped)) passed, $failed failed, $skipped skipped"
[ $failed = 0 ]
