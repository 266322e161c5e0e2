//! When a node starts an election, which nodes vote, and when the leader advances cluster time.

pub mod election;
pub mod timekeeper;
pub mod voters;
