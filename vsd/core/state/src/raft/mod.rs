//! When a node starts an election, and which nodes vote.

pub mod election;
pub mod voters;
