#!/bin/sh
# Adds flags that a profile of cargo cannot give to single programs. The Makefile gives this to cargo as RUSTC_WRAPPER.

# A profile has one level for a crate and its tests. The daemon's crates are optimised for the sake of the nodes that
# tests start, but optimising them a second time for their unit tests would take minutes to save seconds. The tests of two
# cores do compute much.
case "$CARGO_CRATE_NAME $* " in
  vsd_core_engine* | vsd_core_cluster*) ;;
  vsd*" --test "* | "vs_client "*" --test "* | "client "*" --test "* | "black_box "*" --test "* | "drift "*" --test "*)
    set -- "$@" -C opt-level=0
    ;;
esac

# The tests start these programs thousands of times, and a third of each start would go to relocating them. Only the
# profile `test` turns LTO off, so all other builds keep their random addresses.
case "$CARGO_BIN_NAME $* " in
  "vsd "*" lto=off "* | "vsctl "*" lto=off "* | "vsplay "*" lto=off "*)
    set -- "$@" -C relocation-model=static
    ;;
esac

exec "$@"
