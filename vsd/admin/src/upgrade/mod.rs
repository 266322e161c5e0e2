//! Brings the cluster to this build's command version (`man/guide/operate/upgrade.md`).

mod members;
pub mod migration;
mod snapshot;
pub mod timer;
