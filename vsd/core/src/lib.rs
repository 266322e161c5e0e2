//! The decisions of the V-Stack daemon, as pure code. `man/guide/architecture.md#imports` lists the
//! folders and which may use which.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod access;
pub mod catalog;
pub mod cluster;
pub mod derive;
pub mod encode;
pub mod frames;
pub mod gc;
pub mod layout;
pub mod live;
pub mod maintenance;
pub mod meta;
pub mod raft;
mod rate;
pub mod recorded;
pub mod repair;
pub mod rtmp;
pub mod search;
pub mod storage;
pub mod stream;
pub mod testing;
pub mod tier;
pub mod timing;
pub mod upload;
