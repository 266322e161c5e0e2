//! What lists and searches show.
//!
//! Invariant: no clock, randomness, network, threads or files.

pub mod search;
pub mod videos;
