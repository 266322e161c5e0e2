#!/bin/sh
# Adds flags that a profile of cargo cannot give to single programs. The Makefile gives this to cargo as RUSTC_WRAPPER.

# A profile has one level for a crate and its tests. `vsd` is optimised for the sake of the nodes that tests start, but
# optimising it a second time for its unit tests would take minutes to save seconds.
case "$CARGO_CRATE_NAME $* " in
  "vsd "*" --test "* | "vs_client "*" --test "* | "client "*" --test "* | "black_box "*" --test "*)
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
