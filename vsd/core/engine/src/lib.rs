//! The storage engine: how chunks lie in the superblocks of one directory, and their maintenance.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod copies;
pub mod maintenance;
pub mod rate;
pub mod storage;
pub mod testing;
