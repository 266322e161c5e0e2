//! What a cluster decides from its state: where chunks go, and what is repaired or deleted.
//!
//! Invariant: no clock, randomness, network, threads or files. They come in as arguments, so that
//! the daemon, the property tests and the simulator run the same code.

pub mod cluster;
pub mod derive;
pub mod gc;
pub mod journal;
pub mod layout;
pub mod repair;
#[cfg(test)]
mod state_machine_tests;
pub mod tier;
