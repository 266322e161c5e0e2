//! The replicated state: its tables, the commands that change it, and who may see what.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod access;
pub mod meta;
pub mod raft;
pub mod recorded;
pub mod stream_format;
#[cfg(any(test, feature = "sim"))]
pub mod testing;
pub mod timing;
