//! The V-Stack daemon: one process that runs any set of roles over one data directory and one port.
//!
//! This crate has the commands and the port. It starts the services of the crates below it, which
//! `man/guide/internals/code-map.md#imports` lists.
//!
//! Invariants:
//! - gRPC, the HTTP API and the pages are adapters over the same services. The caller is an
//!   argument of those.
//! - The port opens only when the node can serve chunks, and closes first when it stops.
//! - The crates in `core/` decide; here are clocks, disks and sockets.

pub mod cli;
mod commands;
mod dev;
mod grpc;
mod port;
mod readiness;

// a build with planted bugs must not store anybody's videos
const _: () = assert!(
    !vs_core::mutant::CAN_INJECT,
    "vsd cannot be built with mutants enabled: they are only for `.dev/mutants.sh`"
);
