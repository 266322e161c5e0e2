//! The V-Stack daemon: one process that runs any set of roles over one data directory and one port.
//!
//! Invariants:
//! - gRPC (`grpc`), the HTTP API and the pages (`gateway`) are adapters over the same services:
//!   `library`, `upload`, `access`, `admin` and `operations`. The caller is an argument of those.
//! - The port opens only when the node can serve chunks, and closes first when it stops.
//! - `vsd-core` decides; here are clocks, disks and sockets.

mod access;
mod admin;
mod at_once;
mod boxed;
mod call;
pub mod cli;
mod cluster;
mod commands;
pub mod config;
mod dev;
mod encode;
mod events;
mod faults;
mod ffmpeg;
mod gateway;
mod gc;
mod grpc;
mod http;
mod join;
mod library;
mod live;
mod logging;
mod maintenance;
mod meta;
mod metrics;
mod operations;
mod poll;
mod port;
mod raft;
mod repair;
mod rpc;
mod sealing;
mod search;
mod steps;
mod storage;
mod system;
mod testing;
mod thumbnails;
mod tier;
mod tls;
mod upload;

// a build with planted bugs must not store anybody's videos
const _: () = assert!(
    !vs_core::mutant::CAN_INJECT,
    "vsd is not built with mutants: only `.dev/mutants.sh` has them"
);
/// What `benches/` use of the inside.
#[doc(hidden)]
pub mod bench {
    pub use crate::testing::bench::*;
}
