#!/bin/sh
# Compiles some test programs without optimisation. The Makefile gives this to cargo as RUSTC_WRAPPER.
#
# A profile has one level for a crate and its tests. `vsd` is optimised for the sake of the nodes that tests start, but
# optimising it a second time for its unit tests would take minutes to save seconds.
case "$CARGO_CRATE_NAME $* " in
  "vsd "*" --test "* | "vs_client "*" --test "* | "client "*" --test "* | "black_box "*" --test "*)
    exec "$@" -C opt-level=0
    ;;
esac
exec "$@"
