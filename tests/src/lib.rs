//! Helpers for black-box tests, which run the three programs as a user does: with real processes,
//! real files and a real ffmpeg.
//!
//! A test starts a [`Node`] or a [`Cluster`], uses it with [`Tools`] and checks what a user sees:
//! output, exit codes, files, `/proc`. Helpers make RPCs themselves only to poll a cluster cheaply,
//! and in [`history`], which controls how calls are repeated. Only [`raft_trace`] reads internals
//! that nodes log.
//!
//! - Tests change nothing outside a temporary folder, and end every process that they start.
//! - A command that hangs fails the test after [`wait::TIMEOUT`]. Otherwise tests depend on time
//!   only where time is promised.
//! - Tests run in many processes at once, so ports and other things that they could share need a
//!   [`claim`].
//! - A test that cannot run on this machine calls [`skip`], and returns.
//! - Tests need nothing but ffmpeg: they generate their videos ([`media::Clip`]).

mod build;
pub mod claim;
pub mod faults;
mod hash;
pub mod history;
pub mod http;
pub mod line;
pub mod linearizability;
pub mod load;
pub mod media;
pub mod memory;
pub mod mutate;
mod nodes;
pub mod process;
pub mod program;
mod proxy;
pub mod raft_trace;
pub mod random;
pub mod repo;
pub mod s3;
pub mod saved_node;
pub mod screen;
pub mod secured;
pub mod servers;
mod skip;
pub mod storage;
mod tools;
pub mod wait;

pub use crate::{
    hash::{sha256, sha256_of},
    nodes::{
        Cluster, Dev, FirstStart, Mount, Node, Timing, ask, data_disks, files_below, system_disk,
    },
    program::{Checked, Output},
    proxy::{Cut, Link, Proxy},
    skip::skip,
    tools::{Tools, Upload},
};
