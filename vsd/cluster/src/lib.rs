//! A node among others: how it joins, and how it repairs, collects garbage and uses tiers.
//!
//! [`DaemonHost`] gives the pure code that decides those things its clock, disks and network.

pub mod disk_changes;
pub mod disks;
pub mod gc;
pub mod host;
pub mod join;
pub mod journal;
pub mod repair;
#[cfg(any(test, feature = "testing"))]
pub mod testing;
pub mod tier;

pub use crate::host::io::DaemonHost;
