//! The Raft logs that nodes trace (`vsd::raft_trace`), checked for the five safety properties of
//! the paper ("In Search of an Understandable Consensus Algorithm", extended version, figure 3).
//!
//! A trace holds the events of one node since its first start, over all restarts. Clocks of
//! different nodes are never compared: a property is about the order within a trace, and about what
//! several traces say of one term or index.
//!
//! A killed node may have traced an entry that never reached its disk, or have written one without
//! tracing it. So after each start the end of its log is unknown until it traces the next entry.

mod log;
mod properties;
#[cfg(test)]
mod tests;
mod trace;

pub(crate) use self::trace::{NEW_NODE, STARTED, TARGET};
pub use self::{
    properties::violations,
    trace::{Event, Trace, leader_changes, leader_terms, read},
};
