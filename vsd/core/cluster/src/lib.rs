//! What a cluster decides from its state: where chunks go, what is repaired or deleted, and what
//! lists and searches show.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod catalog;
pub mod cluster;
pub mod derive;
pub mod gc;
pub mod journal;
pub mod layout;
pub mod repair;
pub mod search;
#[cfg(test)]
mod state_machine;
pub mod tier;
