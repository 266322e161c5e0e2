//! Tests of the state machine together with what the leader and garbage collection decide from it.

pub(crate) mod leader;
pub(crate) mod node_goals;
pub(crate) mod pieces;
pub(crate) mod random;
pub(crate) mod tracks;
