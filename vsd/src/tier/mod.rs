//! Tiers and the nightly backup in the daemon. What is written to a tier, and deleted from it, is
//! decided in [`vsd_core::tier`].

mod cache;
mod entered;
mod manage;
pub(crate) mod nightly;
mod nightly_child;
mod policy;
pub(crate) mod reader;
pub(crate) mod service;
pub(crate) mod snapshot_objects;
mod snapshots;
pub(crate) mod status;
mod versions;
