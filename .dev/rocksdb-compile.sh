#!/usr/bin/env bash
# Compiles the sources of librocksdb-sys into OUT/librocksdb.a. .dev/rocksdb.sh calls it.
#
#   .dev/rocksdb-compile.sh SOURCES OUT
#   .dev/rocksdb-compile.sh --flags-id    prints a word that changes with the compiler's flags, to name OUT by
#
# The crate's own build compiles 343 files separately, again for every cargo profile, and spends most of that time on
# the same headers. This script joins the files into a few units, which is a third of the work. Each finished unit is
# kept in OUT/units, so a build that was interrupted goes on where it stopped.
set -euo pipefail

UNITS=16
# The compiler's messages are read below, so they must not be translated.
export LC_ALL=C

say() { printf 'rocksdb: %s\n' "$*" >&2; }

# Compiles the files that a list names as one unit. Files whose private names clash do not compile together, so a list
# that fails is split in halves until they are apart. The callers test the result, so `set -e` does not hold in here.
compile_list() {
  local list=$1
  [ ! -f "$list.o" ] || return 0

  if [ ! -f "$list-aa" ]; then
    sed 's|.*|#include "&"|' "$list" >"$list.cc" || return 1
    # The object gets its name when it is complete.
    if ${CXX:-g++} "${flags[@]}" -c "$list.cc" -o "$list.partial" 2>"$list.errors"; then
      mv "$list.partial" "$list.o"
      return
    fi

    # Splitting does not help a compiler that was killed, or that found the disk full.
    if [ "$(wc -l <"$list")" -le 1 ] || ! grep -qE ':[0-9]+:[0-9]+: error: ' "$list.errors"; then
      cat "$list.errors" >&2
      return 1
    fi

    # The first half is the sign that the list was split, so it is written last.
    local first_lines=$(($(wc -l <"$list") / 2))
    tail -n "+$((first_lines + 1))" "$list" >"$list-ab" || return 1
    head -n "$first_lines" "$list" >"$list.half" || return 1
    mv "$list.half" "$list-aa" || return 1
  fi

  compile_list "$list-aa" && compile_list "$list-ab"
}

finished_units() { find "$units" -name '*.done' | wc -l; }

# The defines are those of the crate's build script. man/guide/internals/build.md#rocksdb gives the reason for -O1.
flags=(-std=c++20 -O1 -w -fPIE -ffunction-sections -fdata-sections -include cstdint -DNDEBUG -DHAVE_ALIGNED_NEW
  -DHAVE_UINT128_EXTENSION -DOS_LINUX -DROCKSDB_PLATFORM_POSIX -DROCKSDB_LIB_IO_POSIX -DROCKSDB_SCHED_GETCPU_PRESENT
  -DROCKSDB_AUXV_GETAUXVAL_PRESENT -DROCKSDB_FALLOCATE_PRESENT -DROCKSDB_RANGESYNC_PRESENT)
# On ARM64, RocksDB checks at run time whether the processor has these instructions. On x86-64 it does not, so a flag
# such as -msse4.2 would make vsd die on older processors and in many virtual machines.
[ "$(uname -m)" != aarch64 ] || flags+=(-march=armv8-a+crc+crypto)

if [ "${1:-}" = --flags-id ]; then
  echo "${flags[*]}" | sha256sum | cut -c 1-8
  exit 0
fi

[ $# -ge 2 ] || { sed -n '2,5s/^# \{0,1\}//p' "$0" >&2; exit 2; }
sources=$1
out=$2
units="$out/units"
flags+=("-I$sources/rocksdb/include" "-I$sources/rocksdb" "-I$sources")

# xargs runs this script once more for each unit.
if [ $# = 3 ]; then
  # With 255, xargs starts no further unit.
  compile_list "$3" || exit 255
  touch "$3.done"
  say "$(finished_units) of $UNITS units are compiled"
  exit 0
fi

# Units that were compiled with other flags, or cut differently, cannot be used.
recipe="$UNITS ${flags[*]}"
if [ "$(cat "$units/recipe" 2>/dev/null)" != "$recipe" ]; then
  rm -rf "$units"
  mkdir -p "$units"

  # Neighbours in the list often share private names, so the files are dealt out in turn.
  {
    grep -vE '^(util/build_version.cc)?$' "$sources/rocksdb_lib_sources.txt" | sed "s|^|$sources/rocksdb/|"
    echo "$sources/build_version.cc"
  } | split --number="r/$UNITS" --numeric-suffixes - "$units/unit"
  echo "$recipe" >"$units/recipe"
fi

jobs=$(nproc)
say "compiling it once, on $jobs cores; $(finished_units) of $UNITS units are compiled"
say "on two cores that takes 5 to 12 minutes. If you interrupt it, the same command goes on with the units that are missing"
pending=()
for list in "$units"/unit??; do
  [ -f "$list.done" ] || pending+=("$list")
done
if [ ${#pending[@]} -gt 0 ] && ! printf '%s\0' "${pending[@]}" | xargs -0 -n 1 -P "$jobs" "$0" "$sources" "$out"; then
  say "the compiler failed. Finished units are kept in $units, and the same command goes on with the rest"
  exit 1
fi

rm -f "$out/librocksdb.partial"
ar crs "$out/librocksdb.partial" "$units"/*.o
mv "$out/librocksdb.partial" "$out/librocksdb.a"
rm -rf "$units"
say "the library is kept in $out"
