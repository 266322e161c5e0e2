//! A state machine in memory, for the tests of this crate and of those above it.

pub mod invariant;
pub mod live;
mod machine;
pub mod pieces;
pub mod track_acts;
pub mod tracks;

pub use machine::*;
