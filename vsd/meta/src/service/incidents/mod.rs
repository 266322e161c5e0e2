//! Incidents: the failures of nodes, the elections, and the times without a quorum.
//!
//! They are not in the Raft log, because that cannot record the failure that costs the quorum. Instead the leader records
//! them, heartbeats spread them, and every node keeps them in a file. While there is no leader, each node records what it
//! sees, and passes that on once there is one again. A node that turns out to have been cut off discards its account.

pub(super) mod file;
mod list;
pub(super) mod log;
#[cfg(test)]
mod tests;
