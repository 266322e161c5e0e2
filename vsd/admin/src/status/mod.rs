//! How the cluster is now, what is wrong with it, and what has happened to it.

pub(crate) mod backup_problems;
pub(crate) mod backup_schedule;
pub mod disk_copies;
mod event_sentence;
pub(crate) mod events;
mod mismatched_videos;
mod node_problems;
pub mod problems;
mod publish;
pub(crate) mod redundancy_issues;
pub mod report;
pub(crate) mod room;
pub(crate) mod survival;
