//! `vsctl lab`: injects faults into a `vsd dev` cluster under load, and checks the guarantees of
//! `man/guide/reference/guarantees.md`.
//!
//! `schedule`, `oracle` and `verdict` decide and do no I/O; the other modules act.
//!
//! Invariants:
//! - Never more nodes fail at once than the cluster tolerates, and a fault starts only after the
//!   cluster has recovered from the last.
//! - Only acknowledged writes are required to exist. After a timeout both outcomes are right.
//! - Faults end by themselves, even if this process dies.

#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test that cannot go on should say where"))]

pub mod bench;
pub(crate) mod chaos;
pub(crate) mod clips;
pub mod cluster;
pub mod command;
mod consensus;
pub(crate) mod failover;
pub(crate) mod load;
pub(crate) mod minority;
mod models;
pub(crate) mod oracle;
pub(crate) mod player;
mod repaired;
pub(crate) mod report;
pub(crate) mod schedule;
mod schedulers;
mod settings;
mod site;
pub mod upload;
pub(crate) mod verdict;
mod video_life;
