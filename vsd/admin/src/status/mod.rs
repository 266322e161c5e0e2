//! How the cluster is now, what is wrong with it, and what has happened to it.

mod event_sentence;
pub(crate) mod events;
pub mod problems;
pub(crate) mod redundancy_issues;
pub mod report;
pub(crate) mod survival;
