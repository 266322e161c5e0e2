//! Tiers in the daemon. What is written to a tier, and deleted from it, is decided in
//! [`vsd_core_cluster::tier`].

pub mod bucket_input;
mod cache;
mod manage;
mod policy;
pub mod reader;
pub mod service;
pub mod snapshot_objects;
mod snapshots;
pub mod status;
#[cfg(test)]
mod tests;
mod versions;
