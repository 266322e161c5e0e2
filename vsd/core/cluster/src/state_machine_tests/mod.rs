//! Tests of the state machine together with what the leader, garbage collection and the catalog make from it.

pub(crate) mod leader;
pub(crate) mod node_goals;
pub(crate) mod pieces;
pub(crate) mod random;
pub(crate) mod tracks;
