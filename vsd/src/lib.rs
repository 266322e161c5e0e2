//! The V-Stack daemon: one process that runs any set of roles over one data directory and one port.
//!
//! Invariants:
//! - Roles call one another through `vs-client`, also on the same node, so one node and many take the same path.
//! - The port opens only when the node can serve chunks, and closes first when it stops.
//! - `vsd-core` decides; here are clocks, disks and sockets.

mod access;
mod api;
mod caller;
pub mod cli;
mod cluster;
mod commands;
pub mod config;
mod gateway;
mod gc;
mod join;
mod logging;
mod maintenance;
mod meta;
mod metrics;
mod operations;
mod port;
mod raft;
mod repair;
mod rpc;
mod steps;
mod storage;
mod system;
mod testing;
mod tls;
mod upload;

// a build with planted bugs must not store anybody's videos
const _: () = assert!(
    !vs_core::mutant::CAN_INJECT,
    "vsd is not built with mutants: only `cargo sim` has them"
);
/// What `benches/` use of the inside.
#[doc(hidden)]
pub mod bench {
    pub use crate::testing::bench::*;
}
