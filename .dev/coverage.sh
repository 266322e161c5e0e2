#!/usr/bin/env bash
# Measures the simulator's line coverage of the core crates. Test-only code (feature `sim`: simulated disk, model,
# fuzzers) is excluded.
#
#   .dev/coverage.sh [SEEDS]     default: 0..200
#
# Installs llvm-tools with rustup if they are missing.
set -euo pipefail
cd "$(dirname "$0")/.."
seeds=${1:-0..200}
[[ $seeds =~ ^[0-9]+\.\.[0-9]+$ ]] || { sed -n '2,7s/^# \{0,1\}//p' "$0"; exit 2; }
. .dev/env.sh
tools=$(rustc --print target-libdir)/../bin
[ -x "$tools/llvm-cov" ] || rustup component add llvm-tools
dir=$(realpath -m -- "${CARGO_TARGET_DIR:-target}")/coverage
rm -rf -- "$dir/profiles"
RUSTFLAGS="${RUSTFLAGS:-} -C instrument-coverage" CARGO_TARGET_DIR=$dir cargo build --quiet --release --package vs-sim
LLVM_PROFILE_FILE="$dir/profiles/%p-%m.profraw" "$dir/release/sim" --seeds "$seeds"
"$tools/llvm-profdata" merge --sparse -o "$dir/sim.profdata" "$dir"/profiles/*.profraw
"$tools/llvm-cov" export --summary-only --instr-profile "$dir/sim.profdata" "$dir/release/sim" > "$dir/summary.json"
python3 - "$PWD" "$dir/summary.json" <<'PY'
import json, sys
root, path = sys.argv[1:]
files = json.load(open(path))["data"][0]["files"]
cores = {
    "vs-core": "proto/core/src/",
    "vs-library": "proto/library/src/",
    "vsd-core": "vsd/core/",
    "vsplay-core": "vsplay/core/src/",
}
for_tests = ("engine/src/testing/", "state/src/testing/")
total = [0, 0]
for name, below in cores.items():
    rows = []
    for file in files:
        name_below = file["filename"].removeprefix(f"{root}/{below}")
        if name_below != file["filename"] and not name_below.startswith(for_tests):
            lines = file["summary"]["lines"]
            rows.append((lines["covered"], lines["count"], file["filename"][len(root) + 1:]))
    covered, count = sum(row[0] for row in rows), sum(row[1] for row in rows)
    total = [total[0] + covered, total[1] + count]
    print(f"{name}: {covered} of {count} lines, {100 * covered / max(count, 1):.1f} %")
    for lines, of, file in sorted(rows, key=lambda row: row[0] - row[1])[:12]:
        print(f"  {of - lines:5} missed of {of:5}  {file}")
print(f"together: {100 * total[0] / max(total[1], 1):.1f} %")
PY
